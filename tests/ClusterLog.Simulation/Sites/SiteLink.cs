using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links;
using ClusterLog.Links.Control;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Sites;

/// <summary>Runs the product's link engine in each process of the standby, and operates its one link.</summary>
internal sealed class SiteLink(Site source, Site standby, SitesPlan plan) : IObserver
{
    /// <summary>The link's limit in a world with a slow first copy.</summary>
    public const int SlowBytesPerSecond = 4_000;

    private const string Name = "standby";

    // Each poll ends with an exception, which is slow. Changes of the metadata wake the engine anyway.
    private static readonly LinkTimings Timings = new() { Poll = TimeSpan.FromSeconds(1) };

    public WideAreaNetwork Network { get; } = new(source);

    public void OnBrokerStarted(SimulatedBroker broker)
    {
        var life = broker.Life!;
        LinkHost.AddTo(
            life.Services.Shared.Options,
            (shared, loggers) => new LinkEngine(shared, loggers, Timings, (_, port) => Network.Connect(life, port)));
    }

    public void OnStep(SimulatedBroker broker) =>
        broker.Life!.Services.Shared.Links.OnSnapshot(broker.Life.Metadata.Snapshot);

    public Task CreateAsync()
    {
        // A simulated broker advertises its id as its port.
        string[] addresses = [.. source.World.Brokers.Select(static one => $"simulated:{one.Id}")];

        // ACLs and schemas are read with the full client, which needs sockets.
        var definition = new LinkDefinition(Name, LinkProtocol.ClusterLog, addresses, ["*"])
        {
            BytesPerSecond = plan.IsFirstCopySlow ? SlowBytesPerSecond : 0,
            CopiesAcls = false,
            CopiesSchemas = false,
            FencesSource = plan.FencesSource,
        };

        // The API would need an allow-list. Without one, the engine can open no real connection.
        return standby.CommitAsync(new CreateLinkCommand(new(1, definition) { Secrets = new() }));
    }

    public Task ControlAsync(LinkAction action)
    {
        standby.World.Trace.Note($"operator: {action}");
        return standby.RetryAsync<ControlLinkRequest, ControlLinkResponse>(
            new(Name, action, [], AcceptsGap: false, TimeoutMs: 0));
    }

    /// <summary>Returns the first description that meets the condition.</summary>
    public async Task<LinkDescription> WaitAsync(Func<LinkDescription, bool> condition)
    {
        while (true)
        {
            var described = await standby.RetryAsync<DescribeLinkRequest, DescribeLinkResponse>(new(Name, 0));
            standby.World.Trace.Note($"link: {described.Link.Error} {string.Join(' ', described.Link.Findings)}");
            if (condition(described.Link))
            {
                return described.Link;
            }

            await standby.PauseAsync(2_000);
        }
    }
}
