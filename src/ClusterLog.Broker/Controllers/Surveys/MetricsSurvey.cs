using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Replication.Shards;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>
/// Looks for what metrics show and nobody counts all the time: sizes of topics, partitions without a leader, lags of consumer
/// groups, what subscriptions have left to do. It does so when somebody reads the metrics, and never else. Thread safe.
/// </summary>
internal sealed class MetricsSurvey(
    ShardSet shards, GroupLagSurvey groups, QueueSurvey queues, LetterSurvey deadLetters,
    TimeProvider time, ILogger logger)
    : IAsyncDisposable
{
    /// <summary>How old its figures may be: several who scrape share one look.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(5);

    /// <summary>How long a scrape waits for a look: far less than the 10 s after which Prometheus gives up.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stopping = new();
    private volatile SurveyFigures _latest = SurveyFigures.None;
    private Task _looking = Task.CompletedTask;
    private long? _lookedAt;

    public GroupLagSurvey Groups => groups;

    public QueueSurvey Queues => queues;

    /// <summary>
    /// The figures of the last look. Begins another where that is long ago, for exporters that read again and again and do not wait.
    /// </summary>
    public SurveyFigures Read()
    {
        _ = Look();
        return _latest;
    }

    /// <summary>Completes when <see cref="Read"/> has something recent to tell, or that takes too long.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Look().WaitAsync(Patience, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            // A scrape with older figures is better than none.
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        Task looking;
        lock (_gate)
        {
            looking = _looking;
        }

        await looking;
        _stopping.Dispose();
    }

    private Task Look()
    {
        lock (_gate)
        {
            var isDue = _lookedAt is not { } last || time.GetElapsedTime(last) > AgeMax;
            if (_looking.IsCompleted && isDue && !_stopping.IsCancellationRequested)
            {
                _lookedAt = time.GetTimestamp();
                _looking = Task.Run(RunAsync);
            }

            return _looking;
        }
    }

    private async Task RunAsync()
    {
        try
        {
            _latest = await ProcessAsync(_stopping.Token);
        }
        catch (OperationCanceledException)
        {
            // The broker stops, and with it its shards.
        }
        catch (Exception error)
        {
            // All other metrics are told as ever; figures that are no longer true are not.
            _latest = SurveyFigures.None;
            logger.SurveyFailed(error);
        }
    }

    private async Task<SurveyFigures> ProcessAsync(CancellationToken cancellationToken)
    {
        var lagging = groups.LookAsync(cancellationToken);
        var queueing = queues.LookAsync();
        var replicas = ShardSurvey.Sum(await shards.AskAllAsync(ShardSurvey.Of));
        var (lags, hidden) = await lagging;
        var (depths, hiddenQueues) = await queueing;
        var letters = await deadLetters.LookAsync();
        var groupLetters = await deadLetters.LookAtGroupsAsync();
        return replicas with
        {
            GroupLags = [.. lags.Take(BrokerMetrics.ShownMax)],
            GroupLagsHidden = hidden + Math.Max(0, lags.Count - BrokerMetrics.ShownMax),
            LetterDepths = [.. letters.Take(BrokerMetrics.ShownMax)],
            GroupLetterDepths = [.. groupLetters.Take(BrokerMetrics.ShownMax)],
            QueueDepths = [.. depths.Take(BrokerMetrics.ShownMax)],
            QueueDepthsHidden = hiddenQueues + Math.Max(0, depths.Count - BrokerMetrics.ShownMax),
        };
    }
}
