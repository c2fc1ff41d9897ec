using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Managing;

/// <summary>
/// The attempts of one change to a topic. Each carries the topic's id, so that a retried or delayed request spares a topic
/// created again meanwhile. One attempt at a time.
/// </summary>
internal sealed class PinnedTopicCall<TRequest, TResponse>(ClusterAccess access, string topic, Func<Guid, TRequest> toRequest)
    where TRequest : IRequest<TRequest, TResponse>
    where TResponse : IWireFields<TResponse>
{
    // No topic has this id. A broker that does not know the topic may lag, so the controller is asked all the same.
    private readonly Guid _missing = new("ffffffff-ffff-ffff-ffff-ffffffffffff");
    private Guid _id;
    private bool _mayBeDone;

    /// <summary>Whether the client's metadata must show the change when the call returns.</summary>
    public bool RefreshesMetadata { get; init; }

    public async Task<TResponse> AttemptAsync(CancellationToken cancellationToken)
    {
        if (!_mayBeDone)
        {
            _id = await FindIdAsync(cancellationToken).ConfigureAwait(false);
        }

        try
        {
            return await access.CallAnyOnceAsync<TRequest, TResponse>(
                toRequest(_id), cancellationToken, changedTopic: RefreshesMetadata ? topic : null).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.TopicRecreated && !_mayBeDone)
        {
            // Nothing was changed, and the id may come from a broker that lags.
            throw new ClusterLogException(ErrorCode.TopicIdMismatch, error.Message, error);
        }
        catch (ClusterLogException error) when (error.IsOutcomeUnknown)
        {
            _mayBeDone = true;
            throw;
        }
    }

    private async Task<Guid> FindIdAsync(CancellationToken cancellationToken)
    {
        try
        {
            var found = await access.CallAnyOnceAsync<MetadataRequest, MetadataResponse>(new MetadataRequest([topic]), cancellationToken)
                .ConfigureAwait(false);
            return found.Topics switch
            {
                [{ Error: ErrorCode.None } known] => known.TopicId,

                // AlterConfigs does not include Describe, so its holder cannot learn the id.
                [{ Error: ErrorCode.AccessDenied }] => Guid.Empty,
                _ => _missing,
            };
        }
        catch (ClusterLogException error) when (error.IsOutcomeUnknown)
        {
            // The change itself was not sent, so its outcome is known.
            throw new ClusterLogException(ErrorCode.MetadataNotAvailable, error.Message, error)
            {
                IsUnanswered = error.IsUnanswered,
            };
        }
    }
}
