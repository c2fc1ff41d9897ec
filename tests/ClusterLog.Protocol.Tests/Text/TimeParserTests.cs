using System.Globalization;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Tests.Text;

public sealed class TimeParserTests
{
    private static readonly DateTimeOffset Seven = new(2026, 12, 27, 7, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("2026-12-27 09:00:00 +02:00")]
    [InlineData("2026-12-27 07:00:00 UTC")]
    [InlineData("2026-12-27t07:00:00z")]
    [InlineData("2026-12-27 7:00")]
    [InlineData("2026-12-27 02:00:00-05")]
    [InlineData("2026-12-27 08:00:00.000000001 +0100 CET")]
    [InlineData("2026-12-27 07:00:00,000")]
    [InlineData("2026/12/27 07:00:00")]
    [InlineData("20261227T070000Z")]
    [InlineData("Sun, 27 Dec 2026 07:00:00 GMT")]
    [InlineData("@1798354800")]
    [InlineData("@1798354800000")]
    [InlineData("-1h30m")]
    [InlineData("90 minutes ago")]
    public void TryParse_CommonNotation_ReturnsTheInstant(string text) =>
        Assert.Equal((true, Seven), (TimeParser.TryParse(text, Seven.AddMinutes(90), out var time), time));

    [Theory]
    [InlineData("")]
    [InlineData("01/02/2026")]
    [InlineData("2026-12-27 07:00:00 CST")]
    [InlineData("2026-12-27 07:00:00 PM")]
    [InlineData("1798354800")]
    [InlineData("@1798354800000000")]
    [InlineData("-1M")]
    [InlineData("-9999999d")]
    public void TryParse_InvalidOrAmbiguous_Fails(string text) => Assert.False(TimeParser.TryParse(text, Seven, out _));

    [Theory]
    [InlineData(1)]
    public void TryParseAbsolute_RandomTimeAndZone_RoundTrips(int seed)
    {
        var random = new Random(seed);
        string[] formats = ["O", "yyyy-MM-dd HH:mm:ss.FFFFFFF zzz", "yyyy-MM-dd HH:mm:ss,fffffff'99'zzz"];
        for (var i = 0; i < 1_000; i++)
        {
            var time = DateTimeOffset.UnixEpoch.AddTicks(random.NextInt64(1L << 56))
                .ToOffset(TimeSpan.FromMinutes(15 * random.Next(-48, 57)));
            Assert.All(
                formats.Select(format => time.ToString(format, CultureInfo.InvariantCulture)),
                text => Assert.Equal((true, time), (TimeParser.TryParseAbsolute(text, out var read), read)));
        }
    }
}
