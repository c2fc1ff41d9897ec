using System.Globalization;
using ClusterLog.Aws.Resources;
using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Gateways;
using ClusterLog.Gateways.Jobs;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Aws.Sqs;

/// <summary>A move task in the format of release 0.2.0, which is also written below feature level 22.</summary>
internal sealed record LegacyMoveTask(CatalogEntry Entry, Definition Definition)
{
    private const string Kind = "sqs.move";

    private static readonly EntryCache<LegacyMoveTask> Cache =
        new(static (entry, definition) => new(entry, definition));

    public bool IsRunning => Definition.Get("Status") == "RUNNING";

    public string Handle => OpaqueText.Encode($"{Definition.Name}/{Sequence}");

    private long Sequence { get; } = long.Parse(Entry.Key.Name, CultureInfo.InvariantCulture);

    /// <summary>Newest first.</summary>
    public static List<LegacyMoveTask> Of(AwsCall call, Queue queue) =>
    [
        .. Cache.Get(call.Catalog.List(Kind, AclResourceType.Subscription, queue.Topic))
            .OrderByDescending(static task => task.Sequence),
    ];

    /// <returns>The task's handle.</returns>
    public static async Task<string> StartAsync(AwsCall call, Queue source, double? rate)
    {
        Dictionary<string, string> attributes = new()
        {
            ["Status"] = "RUNNING",
            ["SourceArn"] = call.Arn("sqs", source.Name),
            ["DestinationArn"] = call.Input["DestinationArn"].Text ?? "",
            ["StartedTimestamp"] = $"{call.Now.ToUnixTimeMilliseconds()}",
            [MoveTask.Rate] = $"{(long?)rate}",
            [MoveTask.Moved] = "0",
            [MoveTask.ToMove] = $"{(await call.Admin.Queues.CountAsync(source.Topic, call.Aborted)).Ready}",
        };
        var (definition, earlier) = (new Definition(source.Name, attributes, []), Of(call, source));

        // Numbers start at the queue's id, so the handle of an earlier queue's task cannot cancel this one.
        var sequence = earlier.FirstOrDefault()?.Sequence + 1
            ?? call.Broker.FindSubscription(source.Topic)?.Version ?? 1;
        var key = source.Entry.Key with { Kind = Kind, Name = $"{sequence}" };
        var entry = new CatalogEntry(key, definition.Encode()) { OwnerSubscription = source.Topic };
        var outdated = earlier.Skip(MoveTask.KeptMax - 1).Select(static task => CatalogChange.Delete(task.Entry.Key));
        await call.ChangeAsync(earlier.Exists(static task => task.IsRunning)
            ? throw new ClusterLogException(ErrorCode.QueueInUse, "Another task has started meanwhile.")
            : [CatalogChange.Put(entry, CatalogChange.Absent), .. outdated]);
        return new LegacyMoveTask(entry, definition).Handle;
    }

    public CatalogChange Cancel() => Definition.With(new() { ["Status"] = "CANCELLED" }).Replace(Entry);

    public long? Number(string attribute) =>
        long.TryParse(Definition.Get(attribute), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number : null;

    public Reply Describe()
    {
        var reply = new Reply { ["TaskHandle"] = IsRunning ? Handle : null };
        foreach (var (name, value) in Definition.Attributes.Where(static one => one.Value != ""))
        {
            reply[name] = Number(name) ?? (object)value;
        }

        return reply;
    }

    /// <summary>Has the redrive engine move the next messages. Recording the progress starts the next run.</summary>
    internal sealed class Runner(TimeProvider time) : IBackgroundJob
    {
        private const int SliceRecordsMax = 1_000;

        string IBackgroundJob.Kind => Kind;

        public bool IsNeeded(CatalogEntry entry) => Cache.Get(entry) is { IsRunning: true };

        public async Task RunAsync(CatalogEntry entry, ClientLease lease, CancellationToken cancellationToken)
        {
            var task = Cache.Get(entry)!;
            var (before, total) = (task.Number(MoveTask.Moved) ?? 0, task.Number(MoveTask.ToMove) ?? 0);
            var rate = task.Number(MoveTask.Rate) is > 0 and var limit ? limit : (long?)null;
            var destination = Arn.Resource(task.Definition.Get("DestinationArn"), "sqs");
            var (moved, failure) = (0L, "");
            var options = new RedriveOptions
            {
                IsMove = true,
                Destination = destination is null ? null : QueueNames.Of(destination),
                RecordsMax = Math.Min(total - before, rate ?? SliceRecordsMax),
                OnProgress = done => moved = done.Redriven,
            };
            try
            {
                // If nothing is visible, an interrupted run may still hold messages.
                for (var run = 0; run < 2 && moved == 0 && before < total; run++)
                {
                    await lease.Client.Admin.RedriveAsync(
                        entry.Key.Resource, options with { IsResumed = run > 0 }, cancellationToken);
                }
            }
            catch (ClusterLogException error)
                when (AwsException.From(error) is { Status: < 500, Type: not "RequestThrottled" })
            {
                failure = MoveTask.ReasonOf(error);
            }

            var status = failure != "" ? "FAILED" : moved > 0 && before + moved < total ? "RUNNING" : "COMPLETED";
            var pauseSeconds = status == "RUNNING" ? (double)moved / rate ?? 0 : 0;
            await Task.Delay(TimeSpan.FromSeconds(pauseSeconds), time, cancellationToken);
            var progress = task.Definition.With(
                new() { ["Status"] = status, [MoveTask.Moved] = $"{before + moved}", ["FailureReason"] = failure });
            await lease.Client.Admin.Catalog.ChangeAsync([progress.Replace(entry)], cancellationToken);
        }
    }
}
