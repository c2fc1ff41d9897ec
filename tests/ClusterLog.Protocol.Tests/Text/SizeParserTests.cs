using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Tests.Text;

public sealed class SizeParserTests
{
    [Theory]
    [InlineData("0", 0)]
    [InlineData("65536", 65_536)]
    [InlineData("12B", 12)]
    [InlineData("64kib", 65_536)]
    [InlineData("10MB", 10_000_000)]
    [InlineData("1Gi", 1L << 30)]
    [InlineData(" 1.5\u00a0MiB ", 1_572_864)]
    [InlineData("0.1KiB", 102)]
    [InlineData("9223372036854775807", long.MaxValue)]
    public void TryParse_ValidSize_ReturnsBytes(string text, long expected) =>
        Assert.Equal((true, expected), (SizeParser.TryParse(text, out var bytes), bytes));

    [Theory]
    [InlineData("")]
    [InlineData("abc")]
    [InlineData("-1")]
    [InlineData("1.5")]
    [InlineData("1,5MB")]
    [InlineData("1 000")]
    [InlineData("1G")]
    [InlineData("MiB")]
    [InlineData("0x10")]
    [InlineData("0.0001KB")]
    [InlineData("9999999999999 TiB")]
    [InlineData("9223372036854775807GiB")]
    public void TryParse_InvalidOrAmbiguous_Fails(string text) => Assert.False(SizeParser.TryParse(text, out _));

    [Theory]
    [InlineData(1)]
    public void TryParse_RandomSize_IsExactOrOverflows(int seed)
    {
        var random = new Random(seed);
        for (var i = 0; i < 5_000; i++)
        {
            var (number, power) = (random.NextInt64() >> random.Next(63), random.Next(4));
            var suffix = random.GetItems(["B", "i", "iB"], 1)[0];
            var text = $"{number}{new string(' ', random.Next(2))}{"KMGT"[power]}{suffix}";
            var exact = (Int128)number * (long)Math.Pow(suffix == "B" ? 1000 : 1024, power + 1);

            Assert.Equal(
                (text, exact <= long.MaxValue ? (long)exact : -1),
                (text, SizeParser.TryParse(text, out var bytes) ? bytes : -1));
        }
    }
}
