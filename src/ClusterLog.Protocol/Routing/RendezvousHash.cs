using System.Text;
using ClusterLog.Protocol.Batches;

namespace ClusterLog.Protocol.Routing;

/// <summary>
/// Picks one binding for a key by weighted rendezvous hashing (Schindelhauer and Schomaker, 2005). The result depends
/// only on the destinations' names and weights, so all brokers agree, and a new or removed destination moves only its
/// own keys. Applications rely on it for ordering, so it must never change.
/// </summary>
internal static class RendezvousHash
{
    public static ulong Of(string text) => DeliveryAttributes.HashOf(Encoding.UTF8.GetBytes(text));

    /// <summary>Null if there are no bindings.</summary>
    public static Binding? Pick(Binding[] bindings, ulong key, bool isWeighted)
    {
        var (best, bestScore) = (default(Binding), -1.0);
        foreach (var binding in bindings)
        {
            // 52 bits and a half step give a uniform number strictly between 0 and 1.
            var uniform = ((Mix(key ^ binding.DestinationHash) >> 12) + 0.5) / (1L << 52);
            var score = (isWeighted ? binding.Weight : 1) / -Math.Log(uniform);
            if (score > bestScore)
            {
                (best, bestScore) = (binding, score);
            }
        }

        return best;
    }

    /// <summary>The finalizer of SplitMix64.</summary>
    private static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }
}
