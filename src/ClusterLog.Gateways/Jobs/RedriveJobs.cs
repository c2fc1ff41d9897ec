using ClusterLog.Client.FrontEnds;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Gateways.Jobs;

/// <summary>The server's way to the client's redrive engine. It needs no gateway to be on.</summary>
internal static class RedriveJobs
{
    public static Task RunAsync(RedriveRun run) => RedriveRunner.RunAsync(run);
}
