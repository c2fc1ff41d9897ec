using System.Text;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Schemas;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Schemas;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Features.Registry;

/// <summary>
/// Decides access to subjects. Besides their own ACLs, Read or Write on topic T allows reading <c>T-key</c> and
/// <c>T-value</c>, and Write allows registering there. A deny on the subject overrides that. Errors name only subjects
/// that the caller has sent.
/// </summary>
internal sealed class SubjectAccess(ServiceRequest request)
{
    private AuthorizationMode Mode => request.Access.Mode;

    public static void Validate(string subject)
    {
        if (!IsValidName(subject))
        {
            throw new BrokerException(
                ErrorCode.InvalidSubject,
                $"A subject's name must have 1 to {SchemaStoreLimits.NameBytesMax} bytes and no control characters; "
                + $"found {SchemaOutcome.Quote(subject)}.");
        }
    }

    public static bool IsValidName(string name) =>
        name.Length > 0
        && Encoding.UTF8.GetByteCount(name) <= SchemaStoreLimits.NameBytesMax
        && !name.Any(char.IsControl);

    /// <summary>Whether a listing includes the subject. Omissions are not audited.</summary>
    public bool CanRead(string subject) => Mode != AuthorizationMode.Enforce || Allows(subject, AclOperation.Read);

    public void Require(string subject, AclOperation operation)
    {
        Validate(subject);
        if (IsChecked() && !Allows(subject, operation))
        {
            Deny(subject, operation);
        }
    }

    /// <summary>Follows an alias. The caller needs the right on the alias and on its target.</summary>
    public string Resolve(SchemaStore store, string subject, AclOperation operation)
    {
        Require(subject, operation);
        var target = store.Resolve(subject);
        if (target != subject)
        {
            Require(target, operation);
        }

        return target;
    }

    /// <summary>
    /// As <see cref="Resolve"/>, to read one version. Whoever may read a schema may also read the versions that it
    /// references, because it cannot be parsed without them.
    /// </summary>
    public string ResolveToRead(SchemaStore store, string subject, int number) =>
        IsChecked() && !Allows(subject, AclOperation.Read) && Allows(subject, AclOperation.Read, isImplied: true)
        && HasReadableReferrer(store, new(subject, number), [])
            ? subject
            : Resolve(store, subject, AclOperation.Read);

    /// <summary>Picks a version of a schema that the caller may read, preferring one that is not deleted.</summary>
    public StoredVersion RequireAny(StoredSchema schema, IEnumerable<StoredVersion> versions)
    {
        if (IsChecked())
        {
            if (Prefer(versions.Where(version => Allows(version.Subject, AclOperation.Read))) is { } readable)
            {
                return readable;
            }

            Deny($"schema:{schema.Id}", $"needs Read on a subject or topic of schema {schema.Id}");
        }

        return Prefer(versions)!;
    }

    /// <summary>What the ACLs say, whatever the mode.</summary>
    public bool Allows(string subject, AclOperation operation) => Allows(subject, operation, operation switch
    {
        AclOperation.Read => Allows(subject, AclOperation.Describe, isImplied: false)
            || TopicAllows(subject, AclOperation.Read)
            || TopicAllows(subject, AclOperation.Write),
        AclOperation.Write => TopicAllows(subject, AclOperation.Write),
        AclOperation.DescribeConfigs => Allows(subject, AclOperation.Read),
        _ => false,
    });

    private static StoredVersion? Prefer(IEnumerable<StoredVersion> versions) =>
        versions.FirstOrDefault(static version => !version.IsDeleted) ?? versions.FirstOrDefault();

    private bool IsChecked()
    {
        if (Mode == AuthorizationMode.Enforce)
        {
            request.Services.RequireCaughtUp();
        }

        return Mode != AuthorizationMode.Off && request.Services.Metadata.HasCaughtUp;
    }

    private bool Allows(string subject, AclOperation operation, bool isImplied)
    {
        var (rules, caller) = (request.Services.Metadata.Snapshot.Security, request.Caller);
        return From(caller.Host) && (caller.ForwardedHost is not { } forwarded || From(forwarded));

        bool From(string host) =>
            rules.Allows(caller.Principal.Name, host, AclResourceType.Subject, subject, operation, isImplied);
    }

    // Topic "acme" gives no right to "acme-value" if "acme-" is a tenant's prefix.
    private bool TopicAllows(string subject, AclOperation operation)
    {
        var tenants = request.Services.Metadata.Snapshot.Security.Tenants;
        return TopicSubjects.TopicOf(subject) is { } topic
            && ReferenceEquals(tenants.Of(topic), tenants.Of(subject))
            && request.Access.Allows(AclResourceType.Topic, topic, operation);
    }

    private bool HasReadableReferrer(SchemaStore store, VersionKey key, HashSet<VersionKey> visited) =>
        store.ReferrersOf(key).Any(referrer => visited.Add(referrer.Key)
            && (Allows(referrer.Subject, AclOperation.Read) || HasReadableReferrer(store, referrer.Key, visited)));

    private void Deny(string subject, AclOperation operation) =>
        Deny($"subject:{subject}", $"needs {operation} on subject {SchemaOutcome.Quote(subject)}");

    private void Deny(string resource, string reason)
    {
        if (request.Access.Deny(resource, reason) is { } refusal)
        {
            throw refusal;
        }
    }
}
