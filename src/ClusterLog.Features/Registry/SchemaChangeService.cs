using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Features.Registry;

/// <summary>Deletes versions and changes settings. Neither follows an alias.</summary>
internal sealed class SchemaChangeService(SchemaCalls calls)
{
    /// <summary>Returns the deleted versions.</summary>
    public async Task<IReadOnlyList<int>> DeleteAsync(
        ServiceRequest request, DeleteSchemasCommand command, int timeoutMs)
    {
        new SubjectAccess(request).Require(command.Subject, AclOperation.Delete);
        SchemaCalls.ValidateNumber(command.Number);
        var what = command.Number switch
        {
            null => "the subject",
            SubjectVersion.Latest => "the latest version",
            var number => $"version {number}",
        };
        request.AuditChange(
            $"subject:{command.Subject}", $"{(command.IsPermanent ? "permanently delete" : "soft-delete")} {what}");
        var result = await calls.CommitAsync(request, command, calls.Services.AdminTimeout(timeoutMs));
        var deleted = calls.Local.FindChange(command.ChangeId) ?? throw new BrokerException(
            ErrorCode.Internal, "The deletion is committed, but too many changes followed to report its versions.");
        await calls.SyncAsync(request, result);
        return deleted;
    }

    public async Task AlterAsync(ServiceRequest request, AlterSchemaSettingsCommand command, int timeoutMs)
    {
        var (access, settings) = (new SubjectAccess(request), command.Settings);
        if (settings.Subject.Length == 0)
        {
            request.Access.Cluster(AclOperation.AlterConfigs);
        }
        else
        {
            access.Require(settings.Subject, AclOperation.AlterConfigs);
        }

        SchemaCalls.ValidateSettings(settings);
        if (settings.Config.Alias is { Length: > 0 } target)
        {
            access.Require(target, AclOperation.Read);
        }

        request.AuditChange(
            settings.Subject.Length == 0 ? "cluster" : $"subject:{settings.Subject}", Describe(command));
        await calls.SyncAsync(
            request, await calls.CommitAsync(request, command, calls.Services.AdminTimeout(timeoutMs)));
    }

    private static string Describe(AlterSchemaSettingsCommand command)
    {
        var (_, config, mode) = command.Settings;
        (string Name, object? Value)[] values =
            [("compatibility", config.Compatibility), ("normalize", config.Normalize), ("alias", config.Alias)];
        return command.Action switch
        {
            SchemaSettingsAction.UpdateConfig => AuditDetails.With(
                "change the schema configuration",
                values.Where(static one => one.Value is not null)
                    .Select(static one => KeyValuePair.Create(one.Name, $"{one.Value}"))),
            SchemaSettingsAction.DeleteConfig => "delete the schema configuration",
            SchemaSettingsAction.SetMode or SchemaSettingsAction.ForceMode =>
                mode is null ? "delete the schema mode" : $"set the schema mode to {mode}",
            _ => throw new BrokerException(ErrorCode.InvalidArgument, $"Action {command.Action} is unknown."),
        };
    }
}
