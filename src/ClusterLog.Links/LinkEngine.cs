using System.Collections.Concurrent;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Links.Checking;
using ClusterLog.Links.Control;
using ClusterLog.Links.Demotions;
using ClusterLog.Links.Local;
using ClusterLog.Links.Sources;
using ClusterLog.Links.Status;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Links;

/// <summary>Follows the metadata, and keeps one <see cref="RunningLink"/> for each link that has not ended.</summary>
internal sealed class LinkEngine : ILinkEngine
{
    private readonly LinkEnvironment _environment;
    private readonly StatusCollector _status;
    private readonly ConcurrentDictionary<long, RunningLink> _running = [];
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _following;

    public LinkEngine(
        ClientServices services,
        ILoggerFactory loggers,
        LinkTimings? timings = null,
        Func<string, int, ISourceTransport>? openTransport = null)
    {
        _environment = new(services, loggers, timings ?? new()) { OpenTransport = openTransport };
        _status = new(services, Answer);
        _following = LinkTasks.RunAsync(() => FollowAsync(_stopping.Token));
    }

    public async Task<LinkDescription> DescribeAsync(LinkInfo link, CancellationToken cancellationToken)
    {
        var request = new StatusRequest(link.Id, link.Revision) { WantsController = true };
        var status = RunningLink.HasEnded(link)
            ? new LinkStatus([])
            : await _status.CollectAsync(_ => request, cancellationToken);
        return DemotionReport.AddTo(status.Describe(link, _environment.Snapshot), link);
    }

    public async Task<IReadOnlyList<LinkFinding>> CheckAsync(
        LinkDefinition definition, LinkSecrets secrets, LinkInfo? existing, CancellationToken cancellationToken)
    {
        var context = _environment.ContextOf(definition, secrets);
        await using var source = LinkParts.OpenSource(context);
        var kinds = LinkParts.CreateStateCopiers(context, source);
        try
        {
            return await new LinkCheck(context, existing, source).RunAsync(kinds, cancellationToken);
        }
        finally
        {
            kinds.ForEach(static kind => kind.Dispose());
        }
    }

    public PeerRouter PeerCalls => field ??= new PeerRouter()
        .Add(LocalLeaders.Call, new LocalLeaders(_environment.Services).AnswerAsync)
        .Add(StatusCollector.Call, (_, request) => Answer(request));

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _following;
        _stopping.Dispose();
    }

    private StatusResponse Answer(StatusRequest request) =>
        _running.TryGetValue(request.LinkId, out var link) ? link.Answer(request) : StatusResponse.Empty;

    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        Dictionary<long, Task> runs = [];
        Dictionary<long, Task> demotions = [];
        while (!cancellationToken.IsCancellationRequested)
        {
            // A broker that replays old metadata must not contact the source of a link that has ended since.
            var hasCaughtUp = _environment.Services.Metadata.HasCaughtUp;
            var snapshot = _environment.Snapshot;
            var links = hasCaughtUp ? snapshot.Links.Values : [];
            foreach (var (id, _) in runs.Where(static run => run.Value.IsCompleted).ToArray())
            {
                runs.Remove(id);
            }

            foreach (var link in links.Where(link => !runs.ContainsKey(link.Id) && !RunningLink.HasEnded(link)))
            {
                runs[link.Id] = LinkTasks.RunAsync(() => RunAsync(link, cancellationToken));
            }

            StartDemotions(links, demotions, cancellationToken);
            await _environment.WaitForChangeAsync(snapshot, cancellationToken);
        }

        await Task.WhenAll(runs.Values.Concat(demotions.Values));
    }

    private void StartDemotions(
        IEnumerable<LinkInfo> links, Dictionary<long, Task> runs, CancellationToken cancellationToken)
    {
        foreach (var (id, _) in runs.Where(static run => run.Value.IsCompleted).ToArray())
        {
            runs.Remove(id);
        }

        foreach (var link in links.Where(link => !runs.ContainsKey(link.Id)))
        {
            if (SourceDemoter.HasWork(link, _environment))
            {
                runs[link.Id] = new SourceDemoter(link, _environment).RunAsync(cancellationToken);
            }
        }
    }

    private async Task RunAsync(LinkInfo link, CancellationToken cancellationToken)
    {
        try
        {
            await using var running = new RunningLink(link, _environment, _status);
            _running[link.Id] = running;
            await running.RunAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The broker is stopping.
        }
        catch (Exception error)
        {
            // The link starts again after the pause. The broker and the other links are not affected.
            _environment.Logger.LinkFailed(error, link.Name);
            await _environment.PauseAsync(_environment.Timings.Discovery, cancellationToken);
        }
        finally
        {
            _running.TryRemove(link.Id, out _);
        }
    }
}
