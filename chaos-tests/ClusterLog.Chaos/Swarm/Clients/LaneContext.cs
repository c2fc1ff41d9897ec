using ClusterLog.Chaos.Swarm.Commands;
using ClusterLog.Chaos.Swarm.Drawing;
using ClusterLog.Chaos.Swarm.Ledgers;
using ClusterLog.Client;

namespace ClusterLog.Chaos.Swarm.Clients;

/// <summary>What the clients and commands of a lane share. Thread safe.</summary>
internal sealed class LaneContext
{
    /// <summary>How long a client waits for one request, or for a record's confirmation.</summary>
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource _draining = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public required string Topic { get; init; }

    /// <summary>The partition count that the topic was created with.</summary>
    public required int Partitions { get; init; }

    public required Traits Traits { get; init; }

    public required Habits Habits { get; init; }

    public required Ledger Ledger { get; init; }

    public required Site Site { get; init; }

    /// <summary>A second cluster, if some lane has a link.</summary>
    public Site? Standby { get; init; }

    public required Cli Cli { get; init; }

    /// <summary>For backups.</summary>
    public required string Folder { get; init; }

    /// <summary>The file with the brokers' key, if they encrypt their data. Backups then need one too.</summary>
    public string? KeyFile { get; init; }

    /// <summary>Whether every broker has <see cref="SettingFeatures.EmptyMarkers"/> for the whole run.</summary>
    public bool HasEmptyMarkers { get; init; }

    public required TimeProvider Time { get; init; }

    /// <summary>Completes when faults and commands have ended. Senders then stop, and readers behave.</summary>
    public Task Draining => _draining.Task;

    /// <summary>Completes when the running readers have everything.</summary>
    public Task Drained => _drained.Task;

    public void BeginDraining() => _draining.TrySetResult();

    public void EndDraining() => _drained.TrySetResult();

    public ClusterLogClient NewClient(string name, Site? site = null) => new(new ClusterLogClientOptions
    {
        Bootstrap = (site ?? Site).Bootstrap,
        ClientName = $"{Topic}-{name}",
        RequestTimeout = RequestTimeout,
        TimeProvider = Time,
    });

    public Task WaitAsync(int milliseconds, CancellationToken cancellationToken) =>
        Task.Delay(TimeSpan.FromMilliseconds(milliseconds), Time, cancellationToken);
}
