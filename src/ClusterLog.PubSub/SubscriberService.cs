using ClusterLog.PubSub.Calls;
using ClusterLog.PubSub.Delivery;
using ClusterLog.PubSub.Resources;
using Google.Cloud.PubSub.V1;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace ClusterLog.PubSub;

/// <summary>The methods of <c>google.pubsub.v1.Subscriber</c>.</summary>
[BindServiceMethod(typeof(WeighingBinder), nameof(WeighingBinder.Bind))]
internal sealed class SubscriberService(Receiving receiving, Settling settling, OpenStreams streams, TimeProvider time)
    : Subscriber.SubscriberBase
{
    public override Task<PullResponse> Pull(PullRequest request, ServerCallContext context) =>
        receiving.PullAsync(PubSubCall.Of(context), request, context);

    public override async Task StreamingPull(
        IAsyncStreamReader<StreamingPullRequest> requestStream,
        IServerStreamWriter<StreamingPullResponse> responseStream,
        ServerCallContext context)
    {
        using var stream = new PullStream(responseStream, receiving, settling, streams, time);
        await stream.RunAsync(requestStream, context);
    }

    public override Task<Empty> Acknowledge(AcknowledgeRequest request, ServerCallContext context) =>
        settling.SettleAsync(PubSubCall.Of(context), request.Subscription, request.AckIds, seconds: null);

    public override Task<Empty> ModifyAckDeadline(ModifyAckDeadlineRequest request, ServerCallContext context) =>
        settling.SettleAsync(PubSubCall.Of(context), request.Subscription, request.AckIds, request.AckDeadlineSeconds);

    public override Task<Subscription> CreateSubscription(Subscription request, ServerCallContext context) =>
        SubscriptionActions.CreateAsync(PubSubCall.Of(context), request);

    public override Task<Subscription> GetSubscription(GetSubscriptionRequest request, ServerCallContext context) =>
        SubscriptionActions.GetAsync(PubSubCall.Of(context), request.Subscription);

    public override Task<ListSubscriptionsResponse> ListSubscriptions(
        ListSubscriptionsRequest request, ServerCallContext context) =>
        SubscriptionActions.ListAsync(PubSubCall.Of(context), request);

    public override Task<Subscription> UpdateSubscription(
        UpdateSubscriptionRequest request, ServerCallContext context) =>
        SubscriptionActions.UpdateAsync(PubSubCall.Of(context), request.Subscription ?? new(), request.UpdateMask);

    public override async Task<Empty> ModifyPushConfig(ModifyPushConfigRequest request, ServerCallContext context)
    {
        var wanted = new Subscription { Name = request.Subscription, PushConfig = request.PushConfig };
        var mask = new FieldMask { Paths = { SubscriptionMapping.Push } };
        await SubscriptionActions.UpdateAsync(PubSubCall.Of(context), wanted, mask);
        return new();
    }

    public override Task<Empty> DeleteSubscription(DeleteSubscriptionRequest request, ServerCallContext context) =>
        SubscriptionActions.DeleteAsync(PubSubCall.Of(context), request.Subscription);

    public override Task<Snapshot> CreateSnapshot(CreateSnapshotRequest request, ServerCallContext context) =>
        SnapshotActions.CreateAsync(PubSubCall.Of(context), request);

    public override Task<Snapshot> GetSnapshot(GetSnapshotRequest request, ServerCallContext context) =>
        SnapshotActions.GetAsync(PubSubCall.Of(context), request.Snapshot);

    public override Task<ListSnapshotsResponse> ListSnapshots(
        ListSnapshotsRequest request, ServerCallContext context) =>
        SnapshotActions.ListAsync(PubSubCall.Of(context), request);

    public override Task<Snapshot> UpdateSnapshot(UpdateSnapshotRequest request, ServerCallContext context) =>
        SnapshotActions.UpdateAsync(PubSubCall.Of(context), request);

    public override Task<Empty> DeleteSnapshot(DeleteSnapshotRequest request, ServerCallContext context) =>
        SnapshotActions.DeleteAsync(PubSubCall.Of(context), request.Snapshot);

    public override Task<SeekResponse> Seek(SeekRequest request, ServerCallContext context) =>
        SnapshotActions.SeekAsync(PubSubCall.Of(context), request);
}
