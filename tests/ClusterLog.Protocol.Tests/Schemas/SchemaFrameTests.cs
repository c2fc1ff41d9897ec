using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Protocol.Tests.Schemas;

public class SchemaFrameTests
{
    private const string GuidHex = "00112233445566778899AABBCCDDEEFF";

    [Theory]
    [InlineData("0000000102AB", "", 258, "AB")]
    [InlineData("01" + GuidHex + "AB", "", 0, "AB")]
    [InlineData("AB", "01" + GuidHex, 0, "AB")]
    [InlineData("AB", "01" + GuidHex + "0202", 0, "0202AB")]
    [InlineData("", "000000000700", 7, "00")]
    public void TryRead_PrefixOrHeader_GivesTheSchemaAndPayload(string data, string header, int id, string payload)
    {
        Assert.True(SchemaFrame.TryRead(Convert.FromHexString(data), Convert.FromHexString(header), out var frame));
        Assert.Equal((id, id == 0 ? Guid.Parse(GuidHex) : Guid.Empty), (frame.Id, frame.Guid));
        Assert.Equal(payload, Convert.ToHexString(frame.GetPayload()));
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("00000001", "")]
    [InlineData("0000000000", "")]
    [InlineData("00FFFFFFFF", "")]
    [InlineData("0200000001", "")]
    [InlineData("0000000001", "0100")]
    public void TryRead_WithoutAWholeId_Fails(string data, string header) =>
        Assert.False(SchemaFrame.TryRead(Convert.FromHexString(data), Convert.FromHexString(header), out _));

    [Theory]
    [InlineData("a-b-value", "a-b")]
    [InlineData("a-key", "a")]
    [InlineData("-key", null)]
    [InlineData("a-values", null)]
    [InlineData(":.x:a-key", null)]
    [InlineData("", null)]
    public void TopicOf_ASubject_NeedsASuffixAndAValidName(string subject, string? topic) =>
        Assert.Equal(topic, TopicSubjects.TopicOf(subject));
}
