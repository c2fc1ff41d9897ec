using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Client.Connections;
using ClusterLog.Links.Rounds;
using ClusterLog.Links.Sources;
using ClusterLog.Replication.Foundation;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Links.Copying;

/// <summary>What the parts of one <see cref="LinkCopier"/> share.</summary>
internal sealed class CopyContext(LinkInfo link, ClientServices services, ILogger logger)
{
    private readonly LogThrottle<string> _warnings = new(services.Time);
    private readonly List<Task> _tasks = [];

    /// <summary>Guards the partitions and their state. No I/O happens under it.</summary>
    public Lock Gate { get; } = new();

    public ClientServices Services => services;

    public ILogger Logger => logger;

    public LedPartitions Partitions { get; } = new(link, services);

    public LinkInfo Link => Partitions.Link;

    public CopyMemory Memory { get; } = CopyMemory.Of(services);

    public Bandwidth Bandwidth { get; } = new(services.Time);

    /// <summary>From the controller.</summary>
    public LinkTimes Times { get; set; } = new();

    /// <summary>When this broker last opened a connection for records, or took over a copy. Needs the gate.</summary>
    public long ConnectedAtMs { get; set; }

    /// <summary>The monotonic clock.</summary>
    public long NowMs => services.Time.GetMilliseconds();

    /// <summary>The signals of the running fetch loops, by source broker. Needs the gate.</summary>
    public Dictionary<int, AsyncSignal> Wakers { get; } = [];

    /// <summary>Tells a partition's fetch loop that it may be ready. Needs the gate.</summary>
    public void Wake(PartitionCopy copy) => Wakers.GetValueOrDefault(copy.Broker)?.Set();

    /// <summary>Runs work on the thread pool, and logs its failure. <see cref="DrainAsync"/> awaits it.</summary>
    public Task Start(Func<Task> work, CancellationToken cancellationToken)
    {
        lock (Gate)
        {
            _tasks.Add(LinkTasks.RunAsync(RunAsync));
            return _tasks[^1];
        }

        async Task RunAsync()
        {
            try
            {
                await work();
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                // The copier is stopping.
            }
            catch (Exception exception)
            {
                logger.CopyFaulted(link.Name, exception);
            }
        }
    }

    /// <summary>Forgets the work that has ended. Needs the gate.</summary>
    public void Prune() => _tasks.RemoveAll(static task => task.IsCompleted);

    public async Task DrainAsync()
    {
        while (true)
        {
            Task[] running;
            lock (Gate)
            {
                Prune();
                running = [.. _tasks];
            }

            if (running.Length == 0)
            {
                return;
            }

            await Task.WhenAll(running);
        }
    }

    /// <summary>Counts a failed call to the source, and logs one a minute.</summary>
    public void SourceFailed(Exception exception)
    {
        services.Metrics.Links.SourceFailed(link.Name);
        if (!_warnings.ShouldLog(""))
        {
            return;
        }

        if (exception is SourceException)
        {
            logger.SourceFailing(link.Name, exception.Message);
        }
        else
        {
            logger.CopyFaulted(link.Name, exception);
        }
    }

    /// <summary>Logs a partition that keeps failing, once a minute for each topic.</summary>
    public void Warn(PartitionCopy copy, RetryState retry)
    {
        if (retry.IsPersistent && _warnings.ShouldLog(copy.Info.Topic))
        {
            logger.PartitionFailing(link.Name, copy.Info, retry.Error);
        }
    }
}
