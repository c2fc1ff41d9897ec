using ClusterLog.Links.Tests;

[assembly: AssemblyFixture(typeof(TwoSites))]

// Most tests wait for the rounds of a link.
[assembly: CollectionBehavior(MaxParallelThreads = 8)]

namespace ClusterLog.Links.Tests;

/// <summary>A source and a target that the assembly's tests share. Each test uses names of its own.</summary>
public sealed class TwoSites : IAsyncLifetime
{
    public Site Source { get; } = new();

    public Site Target { get; } = new();

    public async ValueTask InitializeAsync() =>
        await Task.WhenAll(Source.InitializeAsync().AsTask(), Target.InitializeAsync().AsTask());

    public async ValueTask DisposeAsync()
    {
        await Target.DisposeAsync();
        await Source.DisposeAsync();
    }
}
