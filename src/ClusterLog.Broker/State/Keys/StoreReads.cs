using FASTER.core;

namespace ClusterLog.Broker.State.Keys;

/// <summary>Reads of stores whose values may be in memory or in files.</summary>
internal static class StoreReads
{
    /// <summary>The value of a key; null where there is none. Waits for files.</summary>
    public static TValue? Find<TValue>(
        this ClientSession<IndexKey, TValue, TValue, TValue, Empty, SimpleFunctions<IndexKey, TValue>> session, IndexKey key)
        where TValue : struct
    {
        TValue value = default;
        var status = session.Read(ref key, ref value);
        if (status.IsPending)
        {
            session.CompletePendingWithOutputs(out var outputs, wait: true);
            using (outputs)
            {
                if (outputs.Next())
                {
                    (status, value) = (outputs.Current.Status, outputs.Current.Output);
                }
            }
        }

        return status.Found ? value : null;
    }
}
