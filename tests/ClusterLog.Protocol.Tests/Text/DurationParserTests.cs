using System.Globalization;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Tests.Text;

public sealed class DurationParserTests
{
    [Theory]
    [InlineData("0", 0)]
    [InlineData("0.5s", 0.5)]
    [InlineData("250MS", 0.25)]
    [InlineData("30 s", 30)]
    [InlineData("1min", 60)]
    [InlineData("1h30m", 5_400)]
    [InlineData("1 hour 30 minutes", 5_400)]
    [InlineData("1w", 604_800)]
    [InlineData("100d", 8_640_000)]
    [InlineData("1:30", 5_400)]
    [InlineData("24:00:00", 86_400)]
    [InlineData("168:00:00.5", 604_800.5)]
    [InlineData("1.00:00:01", 86_401)]
    public void TryParse_ValidDuration_ReturnsIt(string text, double seconds) =>
        Assert.Equal((true, seconds), (DurationParser.TryParse(text, out var duration), duration.TotalSeconds));

    [Theory]
    [InlineData("")]
    [InlineData("5")]
    [InlineData("s")]
    [InlineData("1M")]
    [InlineData("1 month")]
    [InlineData("1m2d")]
    [InlineData("1h30")]
    [InlineData("1,5h")]
    [InlineData("-5s")]
    [InlineData("-00:00:05")]
    [InlineData("00:60:00")]
    [InlineData("1e3s")]
    [InlineData("NaNs")]
    [InlineData("99999999999h")]
    [InlineData("99999999999:00:00")]
    public void TryParse_InvalidOrAmbiguous_Fails(string text) => Assert.False(DurationParser.TryParse(text, out _));

    [Theory]
    [InlineData("5", 5)]
    [InlineData("0.5", 0.5)]
    [InlineData("5ms", 5)]
    [InlineData("1m", 60_000)]
    [InlineData("1h30", -1)]
    public void TryParseMilliseconds_OnlyABareNumber_MeansMilliseconds(string text, double expected) =>
        Assert.Equal(expected, DurationParser.TryParseMilliseconds(text, out var duration) ? duration.TotalMilliseconds : -1);

    [Theory]
    [InlineData(1)]
    public void TryParse_RandomDuration_RoundTripsInEveryNotation(int seed)
    {
        var random = new Random(seed);
        for (var i = 0; i < 2_000; i++)
        {
            var time = TimeSpan.FromMilliseconds(random.NextInt64(1L << random.Next(1, 42)));
            string[] notations =
            [
                $"{time.Days / 7}w{time.Days % 7}d {time.Hours}H{time.Minutes}m{time.Seconds} sec {time.Milliseconds}ms",
                $"{(long)time.TotalHours}:{time.Minutes:00}:{time.Seconds:00}.{time.Milliseconds:000}",
                time.ToString("c"),
                time.ToString("g", CultureInfo.InvariantCulture),
            ];
            Assert.All(notations, text => Assert.Equal((true, time), (DurationParser.TryParse(text, out var read), read)));
        }
    }

    [Theory]
    [InlineData(1)]
    public void TryParse_RandomText_NeverThrowsOrTurnsNegative(int seed)
    {
        var random = new Random(seed);
        string[] pieces = ["0", "24", "99999999", "10675199", ".", ":", "-", " ", "w", "d", "h", "ms", "\0"];
        for (var i = 0; i < 20_000; i++)
        {
            var text = string.Concat(random.GetItems(pieces, random.Next(8)));
            Assert.True(!DurationParser.TryParse(text, out var duration) || duration >= TimeSpan.Zero, text);
        }
    }
}
