using ClusterLog.Client.Hosting.Dispatching;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Client.Hosting;

/// <summary>
/// Says what happens to a message whose type has no handler, or that has no type. Otherwise it becomes a dead letter.
/// </summary>
public static class ClusterLogUnknownTypes
{
    /// <summary>Gives those messages of a queue to its handler of <typeparamref name="TMessage"/>.</summary>
    /// <param name="onlyUntyped">Whether that is only for messages without a type, as older senders write them.</param>
    public static ClusterLogBuilder SetQueueDefault<TMessage>(
        this ClusterLogBuilder builder, string queue, bool onlyUntyped = false) =>
        Add(builder, isGroup: false, queue, typeof(TMessage), takesUntyped: true, takesUnknown: !onlyUntyped);

    /// <summary>Gives those messages of a group to its handler of <typeparamref name="TMessage"/>.</summary>
    /// <param name="onlyUntyped">Whether that is only for messages without a type, as older senders write them.</param>
    public static ClusterLogBuilder SetGroupDefault<TMessage>(
        this ClusterLogBuilder builder, string group, bool onlyUntyped = false) =>
        Add(builder, isGroup: true, group, typeof(TMessage), takesUntyped: true, takesUnknown: !onlyUntyped);

    /// <summary>
    /// Lets a group skip messages whose type has no handler, and counts them in
    /// <c>clusterlog.client.skipped.messages</c>. A message without a type is not skipped, since it may be wanted.
    /// </summary>
    public static ClusterLogBuilder SkipUnknownTypes(this ClusterLogBuilder builder, string group) =>
        Add(builder, isGroup: true, group, message: null, takesUntyped: false, takesUnknown: true);

    private static ClusterLogBuilder Add(
        ClusterLogBuilder builder, bool isGroup, string name, Type? message, bool takesUntyped, bool takesUnknown)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        builder.Services.AddSingleton(
            new DefaultRule(new Endpoint(builder.Key, isGroup, name), message, takesUntyped, takesUnknown));
        return builder;
    }
}
