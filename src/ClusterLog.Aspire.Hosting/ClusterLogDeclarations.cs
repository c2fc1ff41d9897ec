using System.Text.Json;
using System.Text.Json.Nodes;
using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>
/// Declares what exists before the cluster counts as healthy. A mistake stops the server, whose log explains it.
/// Publishing ignores declarations.
/// </summary>
public static class ClusterLogDeclarations
{
    /// <summary>Declares a topic. What is not given has the cluster's default.</summary>
    /// <param name="settings">Topic settings, such as <c>retention.time</c>.</param>
    public static IResourceBuilder<ClusterLogResource> WithTopic(
        this IResourceBuilder<ClusterLogResource> builder,
        string name,
        int? partitions = null,
        int? replicas = null,
        IReadOnlyDictionary<string, string>? settings = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var topic = Entry(name, settings);
        (topic["partitions"], topic["replicas"]) = (partitions, replicas);
        builder.Resource.Server.DeclareTopic(topic);
        return builder;
    }

    /// <summary>Declares a queue.</summary>
    /// <param name="topic">Makes the queue a subscription to this topic. Default: a queue with its own topic.</param>
    /// <param name="settings">Subscription settings, such as <c>lease</c>.</param>
    public static IResourceBuilder<ClusterLogResource> WithQueue(
        this IResourceBuilder<ClusterLogResource> builder,
        string name,
        string? topic = null,
        IReadOnlyDictionary<string, string>? settings = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var queue = Entry(name, settings);
        queue["topic"] = topic;
        builder.Resource.Server.DeclareQueue(queue);
        return builder;
    }

    /// <summary>Applies a file in the format of <c>clusterlog apply</c>. May be called more than once.</summary>
    /// <param name="path">The file, relative to the app host's directory.</param>
    public static IResourceBuilder<ClusterLogResource> WithApplyFile(
        this IResourceBuilder<ClusterLogResource> builder, string path)
    {
        var file = ClusterLogResources.FullPath(builder, path);
        builder.Resource.Server.ApplyFiles.Add(file);
        return builder;
    }

    private static JsonObject Entry(string name, IReadOnlyDictionary<string, string>? settings)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return new JsonObject { ["name"] = name, ["settings"] = JsonSerializer.SerializeToNode(settings) };
    }
}
