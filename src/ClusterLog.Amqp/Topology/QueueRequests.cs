using System.Security.Cryptography;
using ClusterLog.Amqp.Model;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Naming;
using ClusterLog.Protocol.Steps;

namespace ClusterLog.Amqp.Topology;

/// <summary>The requests that create a queue, and before that its dead-letter buffer.</summary>
internal static class QueueRequests
{
    public static string NewBufferName(VirtualHost host, string queue) =>
        host.ResourceOf(queue) + DeadLetterRoute.BufferMarker + RandomNumberGenerator.GetHexString(8, lowercase: true);

    public static ChangeStep[] StepsOf(VirtualHost host, string name, QueueDefinition definition)
    {
        if (!definition.NeedsDeadLetterBuffer)
        {
            return [ForQueue(host, name, definition).ToStep(host.ResourceOf(name))];
        }

        var buffer = NewBufferName(host, name);
        return
        [
            ForBuffer(host, name, definition, buffer).ToStep(buffer),
            ForQueue(host, name, definition with { DeadLetterBuffer = buffer }).ToStep(host.ResourceOf(name)),
        ];
    }

    public static QueueOptions ForQueue(VirtualHost host, string name, QueueDefinition definition)
    {
        var resource = host.ResourceOf(name);
        return new()
        {
            Replicas = definition.Replicas,
            TopicConfig = QueueSettings.OfTopic(definition),
            Settings = definition.ToSettings(),
            Entries =
            [
                new(QueueDefinition.KeyOf(resource), Definitions.Encode(definition)) { OwnerSubscription = resource },
                .. QueueNameEntry.For(new(name, host.Name)),
            ],
        };
    }

    public static QueueOptions ForBuffer(VirtualHost host, string name, QueueDefinition queue, string buffer)
    {
        var route = queue.RouteOf(new(name, host.Name));
        return new()
        {
            Replicas = queue.Replicas,
            Settings = QueueDefinition.Native.ToSettings(),
            Entries = [new(DeadLetterRoute.KeyOf(buffer), Definitions.Encode(route)) { OwnerSubscription = buffer }],
        };
    }
}
