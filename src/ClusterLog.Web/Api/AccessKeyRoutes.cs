using ClusterLog.Web.Operations;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>The credentials of SQS, SNS and Kinesis clients, and whether credentials and ACLs are checked.</summary>
internal static class AccessKeyRoutes
{
    public static void Map(IEndpointRouteBuilder api)
    {
        var all = api.MapGroup("").WithTags("Security");
        all.MapGet("/security", static ([FromServices] WebOptions options) => SecurityStatus.Of(options))
            .Named("describeSecurity", "Get whether this broker requires a login and enforces ACLs");
        all.MapList("/access-keys", static call => call.Security.ListAccessKeysAsync(call.Aborted), one => one.Id)
            .Named("listAccessKeys", "List access keys, without their secrets");
        all.MapPost("/access-keys", static (ApiCall call, NewAccessKey body) =>
                call.Security.CreateAccessKeyAsync(body.User, call.Aborted))
            .Named("createAccessKey", "Create an access key for a user, and get its secret, once");
        all.MapDelete("/access-keys/{id}", static (ApiCall call, string id) =>
                call.Security.DeleteAccessKeyAsync(id, call.Aborted).NoContentAsync())
            .Named("deleteAccessKey", "Revoke an access key");
    }

    internal sealed record NewAccessKey(string User);
}
