using System.Text.Json.Nodes;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Aspire.Hosting.Tests;

/// <summary>The application model, without the orchestrator. `chaos-tests/run aspire` runs the real thing.</summary>
public sealed class ClusterLogResourceTests : IDisposable
{
    private readonly string _appHost = Directory.CreateTempSubdirectory("clusterlog-apphost-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_appHost, recursive: true);

    [Fact]
    public void AddClusterLog_RunsTheToolOfItsVersionWithUnproxiedEndpoints()
    {
        var resource = CreateBuilder().AddClusterLog("log", portBase: 9400).Resource;

        var endpoints = resource.Annotations.OfType<EndpointAnnotation>().ToArray();
        Assert.Equal(
            "tcp:9400 tcp-2:9410 tcp-3:9420 http:9402 kafka:9403 amqp:9404 aws:9405 "
                + "schema-registry:9406 redis:9407 pubsub:9408 management:9409",
            string.Join(' ', endpoints.Select(endpoint => $"{endpoint.Name}:{endpoint.Port}")));
        Assert.DoesNotContain(endpoints, endpoint => endpoint.IsProxied);
        var version = typeof(DevServer).Assembly.GetName().Version!.ToString(3);
        Assert.StartsWith(
            $"dotnet tool exec ClusterLog.Server@{version} --yes -- dev --port-base 9400 --data-dir {_appHost}",
            CommandLine(resource),
            StringComparison.Ordinal);
        Assert.DoesNotContain("--apply", resource.Server.Arguments());
    }

    [Fact]
    public async Task ConnectionStrings_NameEachProtocolsAddresses()
    {
        var log = CreateBuilder().AddClusterLog("log", portBase: 9400);
        IResourceWithConnectionString[] connections =
            [log.Resource, log.AddKafkaConnection("kafka").Resource, log.AddAmqpConnection("rabbit").Resource];
        foreach (var endpoint in log.Resource.Annotations.OfType<EndpointAnnotation>())
        {
            endpoint.AllocatedEndpoint = new(endpoint, endpoint.TargetHost, endpoint.Port!.Value);
        }

        Assert.Equal<IEnumerable<string?>>(
            ["127.0.0.1:9400,127.0.0.1:9410,127.0.0.1:9420", "127.0.0.1:9403", "amqp://127.0.0.1:9404"],
            await Task.WhenAll(connections.Select(one => one.GetConnectionStringAsync(Token).AsTask())));
    }

    [Fact]
    public void WithServer_TakesACommandAPathOrAnAssembly()
    {
        var log = CreateBuilder().AddClusterLog("log");
        string Launcher(string server) => CommandLine(log.WithServer(server).Resource).Split(" dev ")[0];

        Assert.Equal("clusterlog-server", Launcher("clusterlog-server"));
        Assert.Equal(Path.Combine(_appHost, "tools", "server"), Launcher("tools/server"));
        Assert.Equal($"dotnet {Path.Combine(_appHost, "server.dll")}", Launcher("server.dll"));
    }

    [Fact]
    public async Task Declarations_AreWrittenInTheFormatOfApply()
    {
        var log = CreateBuilder().AddClusterLog("log")
            .WithApplyFile("shop.yaml")
            .WithTopic("orders", 6, settings: new Dictionary<string, string> { ["retention.time"] = "7d" })
            .WithQueue("e\"mails")
            .WithQueue("billing", topic: "orders");

        await using var run = await PrepareAsync(log);

        var arguments = log.Resource.Server.Arguments().ToArray();
        Assert.Equal(["--apply", Path.Combine(_appHost, "shop.yaml"), "--apply"], arguments[^4..^1]);
        var expected = JsonNode.Parse("""
            {"topics": [{"name": "orders", "partitions": 6, "settings": {"retention.time": "7d"}}],
             "queues": [{"name": "e\"mails"}, {"name": "billing", "topic": "orders"}]}
            """);
        Assert.True(JsonNode.DeepEquals(expected, JsonNode.Parse(await File.ReadAllTextAsync(arguments[^1], Token))));
    }

    [Fact]
    public async Task WithDataDirectory_InALaterRun_KeepsThePorts()
    {
        var first = CreateBuilder().AddClusterLog("log", portBase: 9400).WithDataDirectory("data");
        await using var run = await PrepareAsync(first);

        var second = CreateBuilder().AddClusterLog("log").WithDataDirectory("data").Resource;

        Assert.EndsWith(
            $"--port-base 9400 --data-dir {Path.Combine(_appHost, "data")}",
            CommandLine(second),
            StringComparison.Ordinal);
        Assert.Equal(9402, second.Annotations.OfType<EndpointAnnotation>().Single(one => one.Name == "http").Port);
    }

    [Fact]
    public void RunDirectory_DeletesEndedRunsOnly()
    {
        using var running = new RunDirectory(Path.Combine(_appHost, "running"));
        new RunDirectory(Path.Combine(_appHost, "ended")).Dispose();

        using var next = new RunDirectory(Path.Combine(_appHost, "next"));

        Assert.Equal(
            ["next", "next.lock", "running", "running.lock"],
            Directory.GetFileSystemEntries(_appHost).Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Publishing_ReplacesTheClusterWithSecretParameters()
    {
        var builder = CreateBuilder("--operation", "publish");

        var log = builder.AddClusterLog("log").WithTopic("orders").WithDataDirectory("data");
        log.AddKafkaConnection("kafka");

        Assert.Equal(
            [("log", true), ("kafka", true)],
            builder.Resources.Cast<ParameterResource>().Select(parameter => (parameter.Name, parameter.Secret)));
        Assert.Equal("{log.connectionString}", log.Resource.ConnectionStringExpression.ValueExpression);
        Assert.Empty(Directory.GetFileSystemEntries(_appHost));
    }

    private static string CommandLine(ClusterLogResource resource) =>
        string.Join(' ', resource.Server.Arguments().Prepend(resource.Command));

    private static async Task<ServiceProvider> PrepareAsync(IResourceBuilder<ClusterLogResource> log)
    {
        var services = log.ApplicationBuilder.Services.BuildServiceProvider();
        var starting = new BeforeResourceStartedEvent(log.Resource, services);
        await log.ApplicationBuilder.Eventing.PublishAsync(starting, Token);
        return services;
    }

    private IDistributedApplicationBuilder CreateBuilder(params string[] args) => DistributedApplication.CreateBuilder(
        new DistributedApplicationOptions { Args = args, ProjectDirectory = _appHost, DisableDashboard = true });
}
