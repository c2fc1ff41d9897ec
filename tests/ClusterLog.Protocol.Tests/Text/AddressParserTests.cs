using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Tests.Text;

public sealed class AddressParserTests
{
    [Theory]
    [InlineData("")]
    [InlineData("9400")]
    [InlineData("tcp://host")]
    [InlineData("tcp://:9400")]
    [InlineData("tcp://host:9400/topic")]
    [InlineData("ssl://host:9400")]
    [InlineData("host:65536")]
    public void TryParse_NotAPlainTcpAddress_Fails(string text) => Assert.False(AddressParser.TryParse(text, out _, out _));

    [Theory]
    [InlineData(1)]
    public void TryParse_RandomAddress_RoundTripsWithAndWithoutAScheme(int seed)
    {
        var random = new Random(seed);
        for (var i = 0; i < 500; i++)
        {
            var host = i % 4 == 0 ? $"[::{i}]" : random.GetString("tcp1.-", random.Next(1, 8));
            var port = (ushort)random.Next(65_536);
            Assert.All([$"{host}:{port}", $" tcp://{host}:{port}/ ", $"PLAINTEXT://{host}:{port}"], text =>
                Assert.Equal((true, host, port), (AddressParser.TryParse(text, out var readHost, out var readPort), readHost, readPort)));
        }
    }
}
