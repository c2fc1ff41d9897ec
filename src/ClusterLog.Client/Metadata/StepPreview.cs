using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Steps;

namespace ClusterLog.Client.Metadata;

/// <summary>
/// Has a broker check all steps of a command before the first is made, so that a refused command changes nothing. It
/// costs a round trip. Brokers before release 0.5.0 cannot check them, and refuse each step only when it comes.
/// </summary>
internal static class StepPreview
{
    /// <summary>Well below the size of a frame.</summary>
    private const int RequestBytesMax = 2 << 20;

    /// <summary>Fails as the first refused step would. A single step needs no preview.</summary>
    /// <exception cref="ClusterLogException">AccessDenied or TenantLimitExceeded.</exception>
    public static async Task RequireAsync(
        ClusterAccess access, IReadOnlyList<ChangeStep> steps, CancellationToken cancellationToken)
    {
        if (steps.Count > 1
            && await FindRefusalsAsync(access, steps, cancellationToken).ConfigureAwait(false) is [var first, ..])
        {
            throw new ClusterLogException(first.Error, first.Message);
        }
    }

    /// <summary>For a command that goes to each topic of a subscription or group, and needs Read on it.</summary>
    public static Task RequireReadAsync(
        ClusterAccess access, IEnumerable<string> topics, CancellationToken cancellationToken)
    {
        var steps = topics.Distinct()
            .Select(static topic => ChangeStep.Use(AclResourceType.Topic, topic, AclOperation.Read));
        return RequireAsync(access, [.. steps], cancellationToken);
    }

    /// <summary>Steps that take several requests are checked without the effects of the earlier requests.</summary>
    public static async Task<IReadOnlyList<StepRefusal>> FindRefusalsAsync(
        ClusterAccess access, IReadOnlyList<ChangeStep> steps, CancellationToken cancellationToken) =>
        await TryFindRefusalsAsync(access, steps, cancellationToken).ConfigureAwait(false) ?? [];

    /// <summary>As <see cref="FindRefusalsAsync"/>, but null if the broker is too old to tell.</summary>
    public static async Task<IReadOnlyList<StepRefusal>?> TryFindRefusalsAsync(
        ClusterAccess access, IReadOnlyList<ChangeStep> steps, CancellationToken cancellationToken)
    {
        for (var start = 0; start < steps.Count;)
        {
            var request = new PreviewStepsRequest(TakePart(steps, start));
            PreviewStepsResponse response;
            try
            {
                response = await access.RetryAsync(
                    token => access.CallAnyOnceAsync<PreviewStepsRequest, PreviewStepsResponse>(request, token),
                    cancellationToken).ConfigureAwait(false);
            }
            catch (ClusterLogException error) when (error.Code is ErrorCode.UnknownApi or ErrorCode.UnsupportedVersion)
            {
                return null;
            }

            if (response.Refusals.Count > 0)
            {
                return [.. response.Refusals.Select(refusal => refusal with { Step = start + refusal.Step })];
            }

            start += request.Steps.Count;
        }

        return [];
    }

    private static List<ChangeStep> TakePart(IReadOnlyList<ChangeStep> steps, int start)
    {
        List<ChangeStep> part = [];
        var bytes = 0L;
        for (var at = start; at < steps.Count && part.Count < ChangeStep.CountMax && bytes < RequestBytesMax; at++)
        {
            var step = steps[at];
            part.Add(step);
            var settings = step.Settings.Concat(step.TopicConfig);
            bytes += step.Name.Length + step.Topic.Length
                + settings.Sum(static setting => setting.Key.Length + setting.Value.Length)
                + step.Changes.Sum(static change => (long)CatalogSnapshot.SizeOf(change.Entry));
        }

        return part;
    }
}
