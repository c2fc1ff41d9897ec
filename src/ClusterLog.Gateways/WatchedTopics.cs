using System.Runtime.CompilerServices;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Gateways.Sessions;

namespace ClusterLog.Gateways;

/// <summary>A client watches a topic even after its deletion. This drops those of a pooled one. Thread safe.</summary>
internal sealed class WatchedTopics
{
    private const int SweepEvery = 64;

    private static readonly ConditionalWeakTable<ClusterLogClient, WatchedTopics> OfClient = [];

    private readonly HashSet<string> _topics = [];
    private long _added;

    /// <summary>If the name can be reused, call this before watching the topic, so that no sweep can undo that.</summary>
    public static void Add(ClusterLogClient client, ILocalBroker broker, string topic)
    {
        var known = OfClient.GetValue(client, static _ => new());
        lock (known._topics)
        {
            if (known._topics.Add(topic) && ++known._added % SweepEvery == 0)
            {
                foreach (var deleted in known._topics.Where(name => broker.FindTopic(name) is null).ToList())
                {
                    known._topics.Remove(deleted);
                    client.ForgetTopic(deleted);
                }
            }
        }
    }
}
