using System.Text;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Kafka.Admin;

/// <summary>Whom a quota is for. Each part is a name, <c>*</c> for the default, or empty if it is absent.</summary>
internal readonly record struct QuotaEntity(string User, string ClientId)
{
    public const string UserType = "user";
    public const string ClientIdType = "client-id";
    public const string IpType = "ip";

    public EntityPart[] Parts =>
    [
        .. from part in new EntityPart[] { new(UserType, User), new(ClientIdType, ClientId) }
           where part.Name is not ""
           select part.Name == SecurityNames.Any ? part with { Name = null } : part,
    ];

    /// <exception cref="KafkaErrorException">The entity is not valid or not supported.</exception>
    public static QuotaEntity Parse(EntityPart[] parts)
    {
        if (parts.Length == 0 || parts.DistinctBy(static part => part.Type).Count() < parts.Length)
        {
            throw Invalid("A quota needs a user, a client id or one of each.");
        }

        var entity = new QuotaEntity("", "");
        foreach (var part in parts)
        {
            entity = part.Type switch
            {
                UserType => entity with { User = NameOf(part) },
                ClientIdType => entity with { ClientId = NameOf(part) },

                // It protects against floods, so it must not seem to be in force.
                IpType => throw Invalid(
                    "connection_creation_rate and other quotas for an ip are not supported. "
                    + "Limit a user's connections with 'clusterlog quota'."),
                _ => throw Invalid($"Entity type '{PrintableText.Shorten(part.Type)}' is unknown."),
            };
        }

        return entity;
    }

    public static KafkaErrorException Invalid(string message) => new(KafkaError.InvalidRequest, message);

    /// <param name="filters">Of distinct types.</param>
    /// <param name="isStrict">Whether the entity must have no part that the filters do not name.</param>
    public bool Matches(DescribeClientQuotasRequest.Filter[] filters, bool isStrict)
    {
        var parts = Parts;
        return (!isStrict || parts.Length == filters.Length)
            && filters.All(filter => parts.Any(part =>
                part.Type == filter.Type && (filter.Match == EntityMatch.Any || part.Name == filter.Name)));
    }

    private static string NameOf(EntityPart part) => part.Name switch
    {
        null => SecurityNames.Any,
        SecurityNames.Any => throw Invalid($"The {part.Type} '*' is reserved. Use the default entity."),
        { Length: > 0 } name when Encoding.UTF8.GetByteCount(name) <= SecurityLimits.NameBytesMax
            && !name.Any(char.IsControl) => name,
        _ => throw Invalid(
            $"A {part.Type} must have 1 to {SecurityLimits.NameBytesMax} bytes and no control characters."),
    };
}
