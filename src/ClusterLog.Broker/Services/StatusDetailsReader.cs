using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.Services;

/// <summary>Reads the <see cref="StatusDetails"/> for a caller who may describe the cluster.</summary>
/// <param name="findTlsProblems">Only the host knows the certificates.</param>
internal sealed class StatusDetailsReader(
    ClientServices services, MetricsSurvey survey, Func<IEnumerable<HealthProblem>> findTlsProblems)
{
    private const int TopicsNamedMax = 5;
    private const int SafeReplicaCount = 3;

    /// <summary>Leaves time for the rest of a diagnosis when the survey waits for a broker that hangs.</summary>
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Longer than the minute after which most work on the tiered store is tried again.</summary>
    private static readonly TimeSpan StoreFailureAgeMax = TimeSpan.FromSeconds(75);

    public async Task<StatusDetails> ReadAsync(ServiceRequest request)
    {
        List<HealthProblem> problems = [.. findTlsProblems()];
        if (!services.Metadata.HasCaughtUp)
        {
            // The ACLs may be outdated, so nothing can be shown that depends on them.
            problems.Add(new(ProblemKind.NotChecked, "groups and settings: the broker has not loaded the metadata"));
            return new(problems, [], []);
        }

        problems.AddRange(FindUnsafeSettings(request));
        if (FindStoreFailure(request) is { } failure)
        {
            problems.Add(failure);
        }

        if (!SeesEverything(request))
        {
            problems.Add(new(
                ProblemKind.NotPermitted, "topics, queues, groups and transactions that you may not describe"));
        }

        var figures = await TrySurveyAsync();
        if (figures is null)
        {
            problems.Add(new(ProblemKind.NotChecked, "consumer groups: their lag could not be measured in time"));
            return new(problems, [], []);
        }

        var lags = figures.GroupLags
            .Where(lag => request.Access.CanSee(AclResourceType.Group, lag.Group))
            .Where(lag => request.Access.CanSee(AclResourceType.Topic, lag.Topic))
            .Select(static lag =>
                new StatusGroupLag(lag.Group, lag.Topic, lag.Records, (long)lag.Age.TotalMilliseconds));
        var letters = figures.GroupLetterDepths
            .Where(depth => request.Access.CanSee(AclResourceType.Group, depth.Group))
            .Select(static depth => new StatusGroupLetters(depth.Group, depth.Letters));
        return new(problems, [.. lags], [.. letters]);
    }

    private HealthProblem? FindStoreFailure(ServiceRequest request)
    {
        var now = services.Time.GetUtcNow();
        var last = services.Metrics.Tiering.LastFailures()
            .Where(failure => now - failure.At <= StoreFailureAgeMax)
            .MaxBy(static failure => (failure.Operation == TieringOperation.Read, failure.At));
        if (last is null)
        {
            return null;
        }

        var isVisible = last.Topic is null || request.Access.CanSee(AclResourceType.Topic, last.Topic);
        var reason = isVisible ? last.Message : "it was for a topic that you may not describe";
        var text = $"{last.Operation} failed {HumanFormat.Duration(now - last.At)} ago: {reason}";
        var isRead = last.Operation == TieringOperation.Read;
        return new(isRead ? ProblemKind.ObjectStoreUnreadable : ProblemKind.ObjectStoreFailing, text);
    }

    private IEnumerable<HealthProblem> FindUnsafeSettings(ServiceRequest request)
    {
        var access = request.Access;
        if (access.Mode != AuthorizationMode.Enforce
            || access.Allows(AclResourceType.Cluster, SecurityNames.Any, AclOperation.DescribeConfigs))
        {
            foreach (var listener in services.Options.ListOpenListeners?.Invoke() ?? [])
            {
                yield return new(ProblemKind.ListenerOpen, listener);
            }
        }
        else
        {
            yield return new(ProblemKind.NotPermitted, "the brokers' settings, which need DescribeConfigs");
        }

        // Only the controller speaks of the whole cluster, so that a diagnosis says it once.
        if (!services.Metadata.IsLeader)
        {
            yield break;
        }

        var snapshot = services.Metadata.Snapshot;
        if (FeatureGate.AwaitsFinalize(snapshot))
        {
            yield return new(ProblemKind.UpgradeHeld, $"the cluster stays at feature level {snapshot.FeatureLevel}");
        }

        if (snapshot.Brokers.Count >= SafeReplicaCount && FindSingleReplicas(request, snapshot) is { } single)
        {
            yield return single;
        }
    }

    private static HealthProblem? FindSingleReplicas(ServiceRequest request, MetadataSnapshot snapshot)
    {
        var names = snapshot.Topics.Values
            .Where(static topic => topic.ReplicaCount == 1 && !topic.IsInternal)
            .Select(static topic => topic.Name)
            .Where(name => request.Access.CanSee(AclResourceType.Topic, name))
            .Order(StringComparer.Ordinal)
            .ToList();
        if (names.Count == 0)
        {
            return null;
        }

        var text = $"one disk failure can lose {HumanFormat.Count(names.Count, "topic")}: "
            + HumanFormat.List(names, TopicsNamedMax);
        return new(ProblemKind.SingleReplica, text) { Topic = names[0] };
    }

    private static bool SeesEverything(ServiceRequest request)
    {
        AclResourceType[] types =
        [
            AclResourceType.Topic, AclResourceType.Subscription, AclResourceType.Group, AclResourceType.TransactionalId,
        ];
        return types.All(type => request.Access.CanSeePrefix(type, ""));
    }

    /// <summary>Shares the survey of the metrics, so that many open consoles cost no more than one scraper.</summary>
    private async Task<SurveyFigures?> TrySurveyAsync()
    {
        using var timeout = new CancellationTokenSource(SurveyTimeout, services.Time);
        try
        {
            await survey.RefreshAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            return null;
        }

        // A survey that has failed leaves no figures.
        var figures = survey.Read();
        return ReferenceEquals(figures, SurveyFigures.None) ? null : figures;
    }
}
