using System.Buffers;
using System.Globalization;
using System.Text.RegularExpressions;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Testing;

namespace ClusterLog.Protocol.Tests.Documents;

/// <summary>What docs/reference/protocol/ says is what the code does.</summary>
public partial class ProtocolDocumentTests
{
    private const long Time = 1700000000000;

    private static readonly string Text = string.Join(
        '\n', Directory.GetFiles(Path.Combine(RepositoryRoot.Path, "docs/reference/protocol"), "*.md").Order().Select(File.ReadAllText));

    private static readonly Dictionary<string, byte[]> Blocks = HexBlock().Matches(Text).ToDictionary(
        match => match.Groups[1].Value,
        match => Convert.FromHexString(Regex.Replace(match.Groups[2].Value, @"\s", string.Empty)));

    [Fact]
    public void WorkedExample_OfRequests_IsWhatTheCodecWrites()
    {
        Hold("handshake-request", Request(1, new HandshakeRequest("example", "1.0")));
        Hold("produce-request", Request(2, new ProduceRequest("orders", 0, Acks.All, 30000, Batch(term: 0))));
        Hold("fetch-request", Request(3, new FetchRequest(500, 1, 1048576, [new("orders", 0, 0, 1048576)])));
    }

    [Fact]
    public void WorkedExample_OfResponses_IsWhatTheCodecWrites()
    {
        var shaken = new HandshakeResponse(
            1, "demo", "0.1.0", ProtocolLimits.FrameBytesMax, ProtocolLimits.RecordBytesMax,
            [.. ApiRegistry.Ranges.Take(7)]);
        Hold("handshake-response", Response(1, shaken));
        Hold("produce-response", Response(2, new ProduceResponse(0, false)));
        Hold(
            "fetch-response",
            Response(3, new FetchResponse([new("orders", 0, ErrorCode.None, 1, 0, [Batch(term: 1)])])));
    }

    [Fact]
    public void WorkedExample_HasNoOtherBlocks() =>
        Assert.Equal(
            ["fetch-request", "fetch-response", "handshake-request", "handshake-response", "produce-request",
                "produce-response"],
            Blocks.Keys.Order(StringComparer.Ordinal));

    [Fact]
    public void WorkedExample_InWords_FitsItsBytes()
    {
        var frame = Blocks["produce-request"];
        Assert.Contains("The batch begins at byte 22", Text, StringComparison.Ordinal);
        Assert.Contains("0x19acc212, over the 63 bytes", Text, StringComparison.Ordinal);
        Assert.True(RecordBatchHeader.TryRead(frame.AsSpan(22), out var header));
        Assert.Equal((0x19ACC212u, 83), (header.Crc, header.Length));
        Assert.Equal(63, header.Length - RecordBatchHeader.LengthAt);
    }

    [Fact]
    public void ProduceOverhead_OfTheLongestFields_IsWithinWhatIsPromised()
    {
        var topic = new string('x', ProtocolLimits.TopicNameLengthMax);
        var batch = new byte[ProtocolLimits.FrameBytesMax - ProtocolLimits.ProduceOverheadBytesMax];
        var frame = Request(
            uint.MaxValue, new ProduceRequest(topic, int.MaxValue, Acks.All, int.MaxValue, new(batch)));
        Assert.InRange(frame.Length - FrameReader.PrefixBytes, batch.Length, ProtocolLimits.FrameBytesMax);
        Assert.Contains("a batch 512 bytes smaller always does", Text, StringComparison.Ordinal);
    }

    [Fact]
    public void BatchTable_HasEachField_WhereTheHeaderHasIt()
    {
        (int At, string Field)[] expected =
        [
            (RecordBatchHeader.BaseOffsetAt, "baseOffset"),
            (RecordBatchHeader.TermAt, "term"),
            (RecordBatchHeader.CrcAt, "crc"),
            (RecordBatchHeader.LengthAt, "length"),
            (RecordBatchHeader.FormatVersionAt, "formatVersion"),
            (RecordBatchHeader.ReservedByteAt, "reserved"),
            (RecordBatchHeader.AttributesAt, "attributes"),
            (RecordBatchHeader.LastOffsetDeltaAt, "lastOffsetDelta"),
            (RecordBatchHeader.BaseTimestampAt, "baseTimestamp"),
            (RecordBatchHeader.MaxTimestampAt, "maxTimestamp"),
            (RecordBatchHeader.ProducerIdAt, "producerId"),
            (RecordBatchHeader.ProducerEpochAt, "producerEpoch"),
            (RecordBatchHeader.BaseSequenceAt, "baseSequence"),
            (RecordBatchHeader.RecordCountAt, "recordCount"),
            (RecordBatchHeader.PlainBytesAt, "plainBytes"),
        ];
        Assert.Equal(
            expected,
            BatchRow().Matches(Text).Select(match => (
                int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture), match.Groups[2].Value)));
    }

    private static void Hold(string block, byte[] expected) =>
        Assert.Equal(Convert.ToHexString(expected), Convert.ToHexString(Blocks[block]));

    private static ReadOnlySequence<byte> Batch(ulong term)
    {
        using var builder = new RecordBatchBuilder();
        builder.Append(Time, null, "hello"u8.ToArray());
        var batch = builder.Build(producerId: 7, producerEpoch: 0, baseSequence: 0).ToArray();
        RecordBatchHeader.PatchTerm(batch, term);
        return new(batch);
    }

    private static byte[] Request<T>(uint correlationId, T body)
        where T : IRequest<T>
    {
        using var scratch = new FrameBuffer();
        var output = new ArrayBufferWriter<byte>();
        RequestFrame.Write(output, scratch, correlationId, body);
        return output.WrittenSpan.ToArray();
    }

    private static byte[] Response<T>(uint correlationId, T body)
        where T : IWireFields<T>
    {
        using var scratch = new FrameBuffer();
        var output = new ArrayBufferWriter<byte>();
        ResponseFrame.Write(output, scratch, correlationId, body);
        return output.WrittenSpan.ToArray();
    }

    [GeneratedRegex(@"```hex ([a-z-]+)\n([0-9a-f\s]+)```")]
    private static partial Regex HexBlock();

    [GeneratedRegex(@"^\| (\d+) \| [ui]\d+ \| (\w+) \| ", RegexOptions.Multiline)]
    private static partial Regex BatchRow();
}
