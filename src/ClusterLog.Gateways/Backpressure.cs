using ClusterLog.Client;
using ClusterLog.Protocol;

namespace ClusterLog.Gateways;

/// <summary>Errors that ask the caller to slow down. They become status 429.</summary>
internal static class Backpressure
{
    public static bool Is(ErrorCode code) =>
        code is ErrorCode.TooManyRequests or ErrorCode.TooManyConnections or ErrorCode.QuotaExceeded or ErrorCode.QueueFull or ErrorCode.StorageFull;

    /// <summary>Marks them as not transient, so that the client reports them instead of retrying.</summary>
    public static async Task<T> SurfaceAsync<T>(Task<T> attempt)
    {
        try
        {
            return await attempt;
        }
        catch (ClusterLogException error) when (Is(error.Code))
        {
            throw new ClusterLogException(error.Code, error.Message, error) { IsTransient = false, RetryAfter = error.RetryAfter };
        }
    }
}
