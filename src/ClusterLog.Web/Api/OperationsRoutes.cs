using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Reports;
using ClusterLog.Web.Operations;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Broker settings, tiered storage and backups.</summary>
internal static class OperationsRoutes
{
    public static void Map(IEndpointRouteBuilder api)
    {
        var cluster = api.MapGroup("").WithTags("Cluster");
        cluster.MapGet("/brokers/{broker}/settings", ListSettingsAsync)
            .Named("listBrokerSettings", "List the settings that a broker runs with, without secrets");
        cluster.MapGet("/tiering", static (ApiCall call) => TieringReport.ReadAsync(call.Client, call.Aborted))
            .Named("describeTiering", "Get the object store, each tiered topic's sizes and upload lag, and errors");
        cluster.MapGet("/backups", static (ApiCall call) => BackupReport.ReadAsync(call.Client, call.Aborted))
            .Named("describeBackups", "Get the running and recent backups, and warnings");
    }

    private static async Task<Page<BrokerSetting>> ListSettingsAsync(ApiCall call, int broker)
    {
        var answer = Array.Find(await BrokerSettings.ReadAsync(call.Client, call.Aborted), one => one.Broker == broker)
            ?? throw new ClusterLogException(ErrorCode.UnknownBroker, $"The cluster has no broker {broker}.");
        return new(answer.Settings ?? throw new ClusterLogException(
            ErrorCode.MetadataNotAvailable, $"Broker {broker} did not answer: {answer.Error}"));
    }
}
