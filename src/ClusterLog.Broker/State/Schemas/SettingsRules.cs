using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using static ClusterLog.Broker.State.Schemas.SchemaOutcome;

namespace ClusterLog.Broker.State.Schemas;

/// <summary>Changes the configuration or mode of a subject or of the registry. Pure.</summary>
internal static class SettingsRules
{
    public static SchemaOutcome Alter(
        SchemaStore store, long changeId, SchemaSettingsAction action, SchemaSettings change)
    {
        if (store.FindChange(changeId) is not null)
        {
            return Done(store);
        }

        var current = store.SettingsOf(change.Subject);
        var (next, refusal) = action switch
        {
            SchemaSettingsAction.UpdateConfig =>
                (current with { Config = Merge(current.Config, change.Config) }, RefuseReadOnly(store, change.Subject)),
            SchemaSettingsAction.DeleteConfig =>
                (current with { Config = SchemaConfig.Empty }, RefuseReadOnly(store, change.Subject)),
            SchemaSettingsAction.SetMode => (current with { Mode = change.Mode }, RefuseImport(store, change)),
            _ => (current with { Mode = change.Mode }, null),
        };
        return refusal ?? WithinLimit(store, store.With(next).Remember(changeId, []));
    }

    private static SchemaConfig Merge(SchemaConfig current, SchemaConfig change) => new()
    {
        Compatibility = change.Compatibility ?? current.Compatibility,
        Normalize = change.Normalize ?? current.Normalize,
        Alias = change.Alias is "" ? null : change.Alias ?? current.Alias,
        Hints = change.Hints ?? current.Hints,
    };

    private static SchemaOutcome? RefuseImport(SchemaStore store, SchemaSettings change)
    {
        var scope = change.Subject.Length == 0 ? store.Subjects.Values : [store.SubjectOf(change.Subject)];
        return change.Mode == SchemaMode.Import
            && store.EffectiveSettingsOf(change.Subject).Mode != SchemaMode.Import
            && scope.Any(static subject => subject.Latest is not null)
                ? Refuse(
                    ErrorCode.SchemaOperationNotPermitted,
                    "Cannot import since found existing subjects. "
                    + $"{NameOf(change.Subject)} has schemas, so import mode must be forced.")
                : null;
    }
}
