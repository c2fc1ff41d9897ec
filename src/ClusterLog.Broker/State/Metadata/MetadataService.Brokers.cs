using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.State.Metadata;

/// <content>Brokers that come and go.</content>
internal sealed partial class MetadataService
{
    /// <summary>Has a command of the broker's own applied.</summary>
    /// <exception cref="BrokerException">What refused it, or what <see cref="MetadataProposer.ProposeAsync"/> throws.</exception>
    public async Task<MetadataResult> ProposeAsync(MetadataCommand command, CancellationToken cancellationToken)
    {
        var (result, _) = await _proposer.ProposeAsync(command, _options.RegisterTimeout, cancellationToken);
        ThrowUnlessOk(result);
        return result;
    }

    /// <summary>Takes a broker into the cluster and waits until this one knows; gives the incarnation that it has there.</summary>
    /// <exception cref="BrokerException">Why it cannot join; or what <see cref="MetadataProposer.ProposeAsync"/> throws.</exception>
    public async Task<uint> JoinBrokerAsync(BrokerInfo broker, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var result = await ProposeKnownAsync(
            new JoinBrokerCommand(broker, ReplacedDirectoryId: 0), $"Broker {broker.BrokerId} has joined", timeout, cancellationToken);
        return checked((uint)result.Payload);
    }

    /// <summary>Says what a broker is for, and waits until this one knows.</summary>
    /// <exception cref="BrokerException">
    /// UnknownBroker; InvalidArgument: nobody else is left; or what <see cref="MetadataProposer.ProposeAsync"/> throws.
    /// </exception>
    public Task SetBrokerStateAsync(
        int broker, BrokerState state, TimeSpan timeout, CancellationToken cancellationToken) => ProposeKnownAsync(
            new SetBrokerStateCommand(broker, state),
            $"The new state of broker {broker} is committed",
            timeout,
            cancellationToken);

    /// <summary>
    /// Takes a broker out of the cluster, and waits until this one knows. One that holds no replicas but votes on the
    /// metadata is drained first, so that another votes in its place.
    /// </summary>
    /// <exception cref="BrokerException">
    /// UnknownBroker; BrokerNotEmpty, with what it holds; InvalidArgument: nobody else is left; RequestTimedOut; or what
    /// <see cref="MetadataProposer.ProposeAsync"/> throws.
    /// </exception>
    public async Task RemoveBrokerAsync(int broker, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var started = _time.GetTimestamp();
        var isDrained = false;
        while (true)
        {
            try
            {
                await ProposeKnownAsync(
                    new RemoveBrokerCommand(broker), $"Broker {broker} is removed", Left(timeout, started), cancellationToken);
                return;
            }
            catch (BrokerException error) when (error.Code == ErrorCode.BrokerNotEmpty
                && _group.Snapshot.MetadataVoters.Contains(broker)
                && !_group.Snapshot.ByGroup.Values.Any(partition => !partition.RunningOn(broker).IsNone)
                && Left(timeout, started) > _options.RetryDelay)
            {
                if (!isDrained)
                {
                    await SetBrokerStateAsync(broker, BrokerState.Draining, Left(timeout, started), cancellationToken);
                    isDrained = true;
                }

                await Task.Delay(_options.RetryDelay, _time, cancellationToken);
            }
        }
    }

    private async Task<MetadataResult> ProposeKnownAsync(
        MetadataCommand command, string whatIsDone, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var started = _time.GetTimestamp();
        var (result, _) = await _proposer.ProposeAsync(command, timeout, cancellationToken);
        ThrowUnlessOk(result);
        await WaitUntilKnownAsync(result, whatIsDone, Left(timeout, started), cancellationToken);
        return result;
    }
}
