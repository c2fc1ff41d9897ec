using System.Collections;
using System.Diagnostics.Metrics;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Hosting.Http;
using ClusterLog.Server.Commands;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Server.Tests;

/// <summary>`health` against the endpoints that brokers serve.</summary>
public sealed class HealthTests : IAsyncLifetime
{
    private readonly Health _health = new();
    private WebApplication _broker = null!;
    private PrometheusExporter _exporter = null!;
    private string _port = null!;

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _broker = builder.Build();
        _exporter = new PrometheusExporter(_broker.Services.GetRequiredService<IMeterFactory>());
        HttpEndpoints.Map(_broker, _health, _exporter);
        await _broker.StartAsync(TestContext.Current.CancellationToken);
        _port = _broker.Urls.Single().Split(':')[^1];
    }

    public async ValueTask DisposeAsync()
    {
        await _broker.DisposeAsync();
        _exporter.Dispose();
    }

    [Theory]
    [InlineData(true, true, 0, 0)]
    [InlineData(false, true, 1, 0)]
    [InlineData(false, false, 1, 1)]
    public async Task Health_OfABroker_IsItsExitCode(bool isReady, bool isLive, int ready, int live)
    {
        (_health.IsReady, _health.IsLive) = (isReady, isLive);
        var address = "127.0.0.1:" + _port;

        var (code, output, _) = await AskAsync([], "--http-listen", address);
        Assert.Equal(ready, code);
        Assert.Contains(isReady ? "\"status\":\"ready\"" : "it waits", output, StringComparison.Ordinal);
        Assert.Equal(live, (await AskAsync([], "--live", "--http-listen", address)).Code);
    }

    [Fact]
    public async Task Health_AddressByOptionVariableOrFile_IsAskedInThatOrder()
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(
                file, $$"""{ "httpListen": "0.0.0.0:{{_port}}" }""", TestContext.Current.CancellationToken);
            Assert.Equal(0, (await AskAsync([], "--config", file)).Code);
            Assert.Equal(0, (await AskAsync([("CLUSTERLOG__HttpListen", "0.0.0.0:" + _port)])).Code);
            Assert.Equal(2, (await AskAsync([("CLUSTERLOG__HttpListen", "nowhere")], "--config", file)).Code);
            Assert.Equal(0, (await AskAsync(
                [("CLUSTERLOG__HttpListen", "nowhere")], "--config", file, "--http-listen", "127.0.0.1:" + _port)).Code);
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Fact]
    public async Task Health_NobodyThere_IsSaidWithExitCode1()
    {
        await _broker.StopAsync(TestContext.Current.CancellationToken);

        var (code, output, error) = await AskAsync([], "--http-listen", "127.0.0.1:" + _port);

        Assert.Equal((1, ""), (code, output));
        Assert.Contains($"no answer from http://127.0.0.1:{_port}/health/ready", error, StringComparison.Ordinal);
    }

    private static async Task<(int Code, string Output, string Error)> AskAsync(
        (string Name, string Value)[] variables, params string[] args)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var environment = new Hashtable();
        foreach (var (name, value) in variables)
        {
            environment[name] = value;
        }

        var code = await ServerCommand.InvokeAsync(["health", .. args], new ServerConsole(output, error, environment));
        return (code, output.ToString(), error.ToString());
    }

    private sealed class Health : IBrokerHealth
    {
        public bool IsLive { get; set; } = true;

        public bool IsReady { get; set; } = true;

        public IReadOnlyList<string> Reasons => ["it waits"];
    }
}
