using System.Text.Json.Nodes;
using ClusterLog.Client;
using ClusterLog.Gateways.Routes;
using ClusterLog.Protocol;
using ClusterLog.Web.Ui.Controls;

namespace ClusterLog.Web.Ui.Routing;

/// <summary>Calls RabbitMQ's management API as the console's user.</summary>
internal sealed class ManagementClient(ConsoleSession session, IManagementApi? api = null)
{
    public bool IsOn => api is not null;

    /// <exception cref="ClusterLogException">It was refused. An import's report is returned instead.</exception>
    public async Task<JsonNode?> CallAsync(
        string method, string target, byte[] body, CancellationToken cancellationToken)
    {
        var caller = session.Caller;

        // A large import must not run on the tab's synchronization context.
        var answer = await Task.Run(
            () => api!.CallAsync(caller, method, target, body, cancellationToken), cancellationToken);
        if (answer is JsonObject json && json["error"] is { } error && json["problems"] is null)
        {
            var code = $"{error}" == "not_authorised" ? ErrorCode.AccessDenied : ErrorCode.InvalidArgument;
            throw new ClusterLogException(code, $"{json["reason"]}");
        }

        return answer;
    }
}
