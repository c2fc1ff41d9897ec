namespace ClusterLog.Generators.Tests.Apis;

public class ApiErrorTests
{
    private const string Ping = """
        [WireRequest<PingResponse>(7)] partial record PingRequest;
        [WireRecord] partial record PingResponse;
        """;

    [Theory]
    [InlineData("(7)] partial record EchoRequest;", "CLG009 at EchoRequest: API key 7 of Echo is already used by Ping")]
    [InlineData("(1000)] partial record EchoRequest;", "CLG009 at EchoRequest: API key 1000 of Echo is already used")]
    [InlineData("(8)] partial record Echo;", "CLG010 at Echo: 'Echo' must be named after its API")]
    [InlineData("(8)] partial record EchoRequest(float Volume);", "CLG003 at Volume:")]
    public void InvalidRequest_IsACompileError(string declaration, string expected)
    {
        var error = Assert.Single(GeneratorRun.Errors($"{Ping} [WireRequest<PingResponse>{declaration}"));

        Assert.StartsWith(expected, error, StringComparison.Ordinal);
    }

    [Fact]
    public void RequestsWithDifferentKeys_MayShareAResponse() =>
        Assert.Empty(GeneratorRun.Errors($"{Ping} [WireRequest<PingResponse>(8)] partial record EchoRequest;"));
}
