using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client;

/// <content>Configuration and mode. A subject can have them before it has versions.</content>
public sealed partial class SchemaAdmin
{
    /// <summary>Returns a configuration. Its compatibility level is always the one in force.</summary>
    /// <param name="subject">Null for the registry's.</param>
    /// <param name="defaultToGlobal">Takes what the subject does not set from the registry's configuration.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.SubjectConfigNotSet"/>, without <paramref name="defaultToGlobal"/>.
    /// </exception>
    public async Task<SchemaConfig> GetConfigAsync(
        string? subject = null, bool defaultToGlobal = true, CancellationToken cancellationToken = default)
    {
        var (own, effective) = await GetSettingsAsync(subject, cancellationToken).ConfigureAwait(false);
        return defaultToGlobal || subject is null ? effective.Config
            : own.Config != SchemaConfig.Empty ? own.Config with { Compatibility = effective.Config.Compatibility }
            : throw NotSet(ErrorCode.SubjectConfigNotSet, subject, "compatibility");
    }

    /// <summary>Sets the values that are not null.</summary>
    /// <param name="subject">Null for the registry's configuration.</param>
    public Task UpdateConfigAsync(string? subject, SchemaConfig config, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(config);
        return AlterAsync(SchemaSettingsAction.UpdateConfig, new(NameOf(subject), config, null), cancellationToken);
    }

    /// <summary>Removes a configuration, if there is one.</summary>
    /// <param name="subject">Null to reset the registry's.</param>
    public Task DeleteConfigAsync(string? subject, CancellationToken cancellationToken = default) =>
        AlterAsync(SchemaSettingsAction.DeleteConfig, SchemaSettings.None(NameOf(subject)), cancellationToken);

    /// <summary>Returns a mode.</summary>
    /// <param name="subject">Null for the registry's.</param>
    /// <param name="defaultToGlobal">Returns the mode in force, instead of the subject's own.</param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.SubjectModeNotSet"/>, without <paramref name="defaultToGlobal"/>.
    /// </exception>
    public async Task<SchemaMode> GetModeAsync(
        string? subject = null, bool defaultToGlobal = true, CancellationToken cancellationToken = default)
    {
        var (own, effective) = await GetSettingsAsync(subject, cancellationToken).ConfigureAwait(false);
        return defaultToGlobal || subject is null
            ? effective.Mode.GetValueOrDefault()
            : own.Mode ?? throw NotSet(ErrorCode.SubjectModeNotSet, subject, "mode");
    }

    /// <summary>Sets a mode.</summary>
    /// <param name="subject">Null for the registry's.</param>
    /// <param name="force">Allows <see cref="SchemaMode.Import"/> although the subject or registry has schemas.</param>
    /// <exception cref="ClusterLogException"><see cref="ErrorCode.SchemaOperationNotPermitted"/>.</exception>
    public Task SetModeAsync(
        string? subject, SchemaMode mode, bool force = false, CancellationToken cancellationToken = default) =>
        AlterAsync(
            force ? SchemaSettingsAction.ForceMode : SchemaSettingsAction.SetMode,
            new(NameOf(subject), SchemaConfig.Empty, mode),
            cancellationToken);

    /// <summary>Removes a mode, if there is one.</summary>
    /// <param name="subject">Null to reset the registry's.</param>
    public Task DeleteModeAsync(string? subject, CancellationToken cancellationToken = default) =>
        AlterAsync(SchemaSettingsAction.SetMode, SchemaSettings.None(NameOf(subject)), cancellationToken);

    // On the wire an empty name stands for the registry, which a caller must not change by accident.
    private static string NameOf(string? subject) => subject is ""
        ? throw new ClusterLogException(ErrorCode.InvalidSubject, "A subject's name cannot be empty.")
        : subject ?? "";

    private static ClusterLogException NotSet(ErrorCode code, string subject, string what) =>
        new(code, $"Subject '{PrintableText.Shorten(subject)}' does not have subject-level {what} configured.");

    private Task<GetSchemaSettingsResponse> GetSettingsAsync(string? subject, CancellationToken cancellationToken) =>
        CallAsync<GetSchemaSettingsRequest, GetSchemaSettingsResponse>(new(NameOf(subject)), cancellationToken);

    private Task<AlterSchemaSettingsResponse> AlterAsync(
        SchemaSettingsAction action, SchemaSettings settings, CancellationToken cancellationToken) =>
        CallAsync<AlterSchemaSettingsRequest, AlterSchemaSettingsResponse>(
            new(SecurityChange.NewId(), action, settings, _access.BrokerTimeoutMs), cancellationToken);
}
