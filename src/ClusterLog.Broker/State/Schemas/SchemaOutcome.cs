using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.State.Schemas;

/// <summary>The result of a rule: the next store, or a refusal.</summary>
/// <param name="Store">Null for a refusal.</param>
/// <param name="Payload">For a registration, the version's number.</param>
internal readonly record struct SchemaOutcome(SchemaStore? Store, ErrorCode Error, string Message, long Payload = 0)
{
    public static SchemaOutcome Done(SchemaStore store, long payload = 0) => new(store, ErrorCode.None, "", payload);

    public static SchemaOutcome Refuse(ErrorCode error, string message) => new(null, error, message);

    /// <summary>Refuses a change that grows the store beyond its limit.</summary>
    public static SchemaOutcome WithinLimit(SchemaStore before, SchemaStore after, long payload = 0) =>
        after.SizeBytes > Math.Max(before.SizeBytes, SchemaStoreLimits.BytesMax)
            ? Refuse(
                ErrorCode.SchemaRegistryFull,
                $"The schema registry has reached its limit of {SchemaStoreLimits.BytesMax >> 20} MiB. Permanently "
                + "delete unused versions.")
            : Done(after, payload);

    public static SchemaOutcome UnknownSubject(string subject) =>
        Refuse(ErrorCode.UnknownSubject, $"Subject {Quote(subject)} not found.");

    public static SchemaOutcome UnknownVersion(string subject, int number) =>
        Refuse(ErrorCode.UnknownSchemaVersion, $"Version {number} not found in subject {Quote(subject)}.");

    /// <summary>Null unless the subject, or the registry for an empty name, is read-only.</summary>
    public static SchemaOutcome? RefuseReadOnly(SchemaStore store, string subject) =>
        store.EffectiveSettingsOf(subject).Mode is SchemaMode.ReadOnly or SchemaMode.ReadOnlyOverride
            ? Refuse(ErrorCode.SchemaOperationNotPermitted, $"{NameOf(subject)} is in read-only mode.")
            : null;

    public static string NameOf(string subject) => subject.Length == 0 ? "The registry" : $"Subject {Quote(subject)}";

    public static string Quote(string name) => $"'{PrintableText.Shorten(name)}'";
}
