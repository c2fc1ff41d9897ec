using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.Loader;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Client.Testing.Tests;

public sealed class LoadedAssemblyTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task TestCluster_LoadsTheSchemaParsers_OnlyForSchemas(bool usesSchemas)
    {
        var context = new RecordingContext();
        var copy = context.LoadFromAssemblyPath(GetType().Assembly.Location).GetType(GetType().FullName!)!;
        var run = copy.GetMethod(nameof(RunAsync), BindingFlags.Static | BindingFlags.NonPublic)!;

        await (Task)run.Invoke(null, [usesSchemas, TestContext.Current.CancellationToken])!;

        Assert.Contains("ClusterLog.Broker", context.Names);
        Assert.Equal(usesSchemas, context.Names.Contains("ClusterLog.Schemas"));
    }

    private static async Task RunAsync(bool usesSchemas, CancellationToken token)
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: token);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("t", 1, cancellationToken: token);
        await using var producer = client.CreateProducer();
        await producer.ProduceAsync(new("t", "v"u8.ToArray()), token);
        if (usesSchemas)
        {
            await client.Admin.Schemas.RegisterAsync("s", new(SchemaFormat.Avro, "\"int\""), cancellationToken: token);
        }
    }

    /// <summary>Loads the product again, so that other tests' use of schemas does not count.</summary>
    private sealed class RecordingContext : AssemblyLoadContext
    {
        public ConcurrentBag<string> Names { get; } = [];

        protected override Assembly? Load(AssemblyName assemblyName)
        {
            Names.Add(assemblyName.Name!);
            return assemblyName.Name!.StartsWith("ClusterLog.", StringComparison.Ordinal)
                ? LoadFromAssemblyPath(Path.Combine(AppContext.BaseDirectory, assemblyName.Name + ".dll"))
                : null;
        }
    }
}
