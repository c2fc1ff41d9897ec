namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>The assignors that KIP-848 members can name in <c>group.remote.assignor</c>.</summary>
internal static class ServerAssignors
{
    /// <summary>Kafka's name for a balanced, sticky assignor such as <see cref="Assignor"/>.</summary>
    public const string Uniform = "uniform";

    /// <summary>See <see cref="RangeAssignor"/>.</summary>
    public const string Range = "range";

    /// <summary>The one that most members name. Range wins a tie, because applications depend on it.</summary>
    public static string Of(ConsumerGroup group)
    {
        var votes = group.Members.Values.Select(static member => NamedBy(member.Info)).ToList();
        var range = votes.Count(static vote => vote == Range);
        return range > 0 && range >= votes.Count(static vote => vote == Uniform) ? Range : Uniform;
    }

    /// <summary>Empty if the member names none.</summary>
    public static string NamedBy(MemberInfo member) => (member.Kafka as ConsumerMember)?.Assignor ?? string.Empty;
}
