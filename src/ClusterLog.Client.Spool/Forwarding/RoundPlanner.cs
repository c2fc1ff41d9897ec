using ClusterLog.Client.Metadata;
using ClusterLog.Client.Spool.Files;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Spool.Forwarding;

/// <summary>Chooses a round's producer id, epochs and partition counts, and saves them before anything is sent.</summary>
internal sealed class RoundPlanner(ClusterAccess access, SpoolOptions options, SpoolDirectory directory)
{
    private readonly Dictionary<string, long> _missingSince = [];
    private long _producerId;

    // Each run starts with a new producer id. Otherwise a copied or restored directory would reuse epochs for other records.
    private long _nextEpoch = int.MaxValue;

    /// <summary>The plan for an attempt. Topics whose records must be set aside have no route in it.</summary>
    public async Task<RoundPlan> PlanAsync(Round round, CancellationToken cancellationToken)
    {
        var plan = directory.State.Round ?? await CreateAsync(round, cancellationToken).ConfigureAwait(false);
        var routes = new Dictionary<string, TopicRoute>();
        foreach (var (name, partitionMax) in round.Topics)
        {
            if (await FindAsync(name, partitionMax, cancellationToken).ConfigureAwait(false) is not { } topic)
            {
                continue;
            }

            if (!plan.Topics.TryGetValue(name, out var route) || IsRecreated(route, topic))
            {
                route = new TopicRoute(topic.TopicId, topic.CreatedAt, topic.Partitions.Count);
                plan = plan with { Topics = new(plan.Topics) { [name] = route } };
            }

            routes[name] = route;
        }

        if (!ReferenceEquals(plan, directory.State.Round))
        {
            Save(round, plan);
        }

        return plan with { Topics = routes };
    }

    /// <summary>Plans the records that a growth has refused once more, under new epochs and by the new count.</summary>
    public async Task ReplanAsync(Round round, int[] remaining, CancellationToken cancellationToken) =>
        Save(round, await CreateAsync(round, cancellationToken).ConfigureAwait(false) with { Remaining = remaining });

    private void Save(Round round, RoundPlan plan)
    {
        var format = plan.Remaining is null ? SpoolState.CurrentFormat : SpoolState.PartialRoundFormat;
        directory.Save(new SpoolState(round.First, plan, format));
    }

    private async Task<RoundPlan> CreateAsync(Round round, CancellationToken cancellationToken)
    {
        var epochs = BatchSender.EpochsFor(round.Records.Count);
        if (_nextEpoch + epochs > int.MaxValue)
        {
            var identity = await access.CallAnyOnceAsync<InitProducerRequest, InitProducerResponse>(new("spool"), cancellationToken)
                .ConfigureAwait(false);
            (_producerId, _nextEpoch) = (identity.ProducerId, identity.ProducerEpoch);
        }

        var plan = new RoundPlan(round.End, _producerId, (int)_nextEpoch, []);
        _nextEpoch += epochs;
        return plan;
    }

    private async Task<MetadataTopic?> FindAsync(string name, int partitionMax, CancellationToken cancellationToken)
    {
        try
        {
            if (access.Metadata.Current.FindTopic(name)?.Partitions.Count <= partitionMax)
            {
                await access.Metadata.RefreshAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
            }

            var topic = await access.Metadata.GetCurrentTopicAsync(name, cancellationToken).ConfigureAwait(false);
            _missingSince.Remove(name);
            return topic;
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.UnknownTopic)
        {
            _missingSince.TryAdd(name, access.Time.GetTimestamp());
            if (access.Time.GetElapsedTime(_missingSince[name]) < options.MissingTopicTimeout)
            {
                throw;
            }

            return null;
        }
        catch (ClusterLogException)
        {
            // An outage does not count towards the timeout.
            _missingSince.Remove(name);
            throw;
        }
    }

    // Brokers without topic ids tell only when a topic was created.
    private static bool IsRecreated(TopicRoute route, MetadataTopic topic) =>
        TopicIds.Differ(route.Id, topic.TopicId) || (route.Id == Guid.Empty && route.CreatedAt > 0 && topic.CreatedAt > route.CreatedAt);
}
