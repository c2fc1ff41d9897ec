using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Client.Administration;

/// <summary>Splits the payloads to decode or encode into requests, so that one that is too large fails alone.</summary>
internal static class PayloadBatches
{
    // With its overhead, a batch fits the smallest frame that a broker can be configured for.
    private const int BatchBytesMax = 48 << 10;
    private const int OverheadBytes = 32;

    private static readonly ConvertedPayload NoSchema = new(ErrorCode.InvalidArgument, "The data has no schema id.");

    /// <summary>The result of a payload that was not sent, because the earlier results are large.</summary>
    public static ConvertedPayload Skipped { get; } =
        new(ErrorCode.RecordTooLarge, "The records before it are too large. Use fewer records in one request.");

    /// <param name="bytesMax">Once the results hold this much, the other payloads are skipped.</param>
    /// <param name="sizeOf">Null for a payload that names no schema.</param>
    /// <param name="send">Returns the results for at least the first payload.</param>
    public static async Task<IReadOnlyList<ConvertedPayload>> ConvertAsync<T>(
        IReadOnlyList<T> payloads,
        long bytesMax,
        Func<T, int?> sizeOf,
        Func<List<T>, Task<IReadOnlyList<ConvertedPayload>>> send)
    {
        ArgumentNullException.ThrowIfNull(payloads);
        var results = new ConvertedPayload[payloads.Count];
        var pending = new Queue<(int Index, int Bytes)>();
        for (var i = 0; i < results.Length; i++)
        {
            switch (sizeOf(payloads[i]))
            {
                case null:
                    results[i] = NoSchema;
                    break;
                case int bytes and > ProtocolLimits.FrameBytesMax:
                    results[i] = TooLarge(bytes);
                    break;
                case int bytes:
                    results[i] = Skipped;
                    pending.Enqueue((i, bytes));
                    break;
            }
        }

        while (pending.Count > 0 && bytesMax > 0)
        {
            var total = 0;
            var batch = pending.TakeWhile((one, n) => (total += one.Bytes + OverheadBytes) <= BatchBytesMax || n == 0);
            IReadOnlyList<ConvertedPayload> converted;
            try
            {
                converted = await send([.. batch.Select(one => payloads[one.Index])]).ConfigureAwait(false);
            }
            catch (ClusterLogException error) when (error.Code == ErrorCode.FrameTooLarge)
            {
                converted = [TooLarge(pending.Peek().Bytes)];
            }

            foreach (var result in converted)
            {
                results[pending.Dequeue().Index] = result;
                bytesMax -= result.Data.Length;
            }
        }

        return results;
    }

    private static ConvertedPayload TooLarge(int bytes) =>
        new(ErrorCode.RecordTooLarge, $"The data has {bytes} bytes, which is more than one request can hold.");
}
