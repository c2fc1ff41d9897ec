using ClusterLog.PubSub.Calls;
using ClusterLog.PubSub.Delivery;
using ClusterLog.PubSub.Resources;
using ClusterLog.PubSub.Wire;
using Google.Cloud.PubSub.V1;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace ClusterLog.PubSub;

/// <summary>The methods of <c>google.pubsub.v1.Publisher</c>.</summary>
[BindServiceMethod(typeof(WeighingBinder), nameof(WeighingBinder.Bind))]
internal sealed class PublisherService(Publishing publishing)
    : Publisher.PublisherBase
{
    public override Task<PublishResponse> Publish(PublishRequest request, ServerCallContext context) =>
        publishing.PublishAsync(PubSubCall.Of(context), request);

    public override Task<Topic> CreateTopic(Topic request, ServerCallContext context) =>
        TopicActions.CreateAsync(PubSubCall.Of(context), request);

    public override Task<Topic> GetTopic(GetTopicRequest request, ServerCallContext context) =>
        TopicActions.GetAsync(PubSubCall.Of(context), request.Topic);

    public override Task<ListTopicsResponse> ListTopics(ListTopicsRequest request, ServerCallContext context) =>
        TopicActions.ListAsync(PubSubCall.Of(context), request);

    public override Task<Topic> UpdateTopic(UpdateTopicRequest request, ServerCallContext context) =>
        TopicActions.UpdateAsync(PubSubCall.Of(context), request);

    public override Task<Empty> DeleteTopic(DeleteTopicRequest request, ServerCallContext context) =>
        TopicActions.DeleteAsync(PubSubCall.Of(context), request.Topic);

    public override async Task<ListTopicSubscriptionsResponse> ListTopicSubscriptions(
        ListTopicSubscriptionsRequest request, ServerCallContext context)
    {
        var (names, token) = await TopicActions.ListAttachedAsync(
            PubSubCall.Of(context), request.Topic, ResourceName.Subscriptions, request.PageSize, request.PageToken);
        return new() { Subscriptions = { names }, NextPageToken = token };
    }

    public override async Task<ListTopicSnapshotsResponse> ListTopicSnapshots(
        ListTopicSnapshotsRequest request, ServerCallContext context)
    {
        var (names, token) = await TopicActions.ListAttachedAsync(
            PubSubCall.Of(context), request.Topic, ResourceName.Snapshots, request.PageSize, request.PageToken);
        return new() { Snapshots = { names }, NextPageToken = token };
    }

    public override Task<DetachSubscriptionResponse> DetachSubscription(
        DetachSubscriptionRequest request, ServerCallContext context) =>
        SubscriptionActions.DetachAsync(PubSubCall.Of(context), request.Subscription);
}
