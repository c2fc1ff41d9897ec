using System.Globalization;
using ClusterLog.Broker.Services.Admin;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using static ClusterLog.Kafka.Admin.QuotaEntity;
using Change = ClusterLog.Kafka.Admin.AlterClientQuotasRequest.Change;
using Limit = ClusterLog.Kafka.Admin.DescribeClientQuotasResponse.Limit;

namespace ClusterLog.Kafka.Admin;

/// <summary>A user's byte rates are its native quota. Kafka's other quotas are stored as hints.</summary>
internal sealed class QuotaHandler(SecurityService security)
{
    private const string ProduceRate = "producer_byte_rate";
    private const string FetchRate = "consumer_byte_rate";
    private const string RequestShare = "request_percentage";
    private const string MutationRate = "controller_mutation_rate";

    /// <summary>Stands for the native limit 0, which overrides the default quota. Kafka has no such value.</summary>
    private const double Unlimited = long.MaxValue;

    public async Task<DescribeClientQuotasResponse> DescribeAsync(
        KafkaRequest request, DescribeClientQuotasRequest body)
    {
        var (error, message, entries) = await request.CallAsync(
            KafkaErrors.OfCluster, call => Task.FromResult(Find(call, body)));
        return new(request.ThrottleMs, error, message, entries);
    }

    public async Task<AlterClientQuotasResponse> AlterAsync(KafkaRequest request, AlterClientQuotasRequest body)
    {
        var byEntity = body.Entries.GroupBy(static entry => string.Join('\0', entry.Entity
            .OrderBy(static part => part.Type, StringComparer.Ordinal)
            .Select(static part => $"{part.Type}={part.Name}")));
        return new(request.ThrottleMs, await byEntity.MapAsync(async same =>
        {
            var (error, message, _) = await request.RunAsync(KafkaErrors.OfCluster, call => same.Count() > 1
                ? throw Invalid("The request names this entity more than once.")
                : AlterAsync(call, same.First(), body.ValidateOnly));
            return new AlterClientQuotasResponse.Entry(error, message, same.First().Entity);
        }));
    }

    private DescribeClientQuotasResponse.Entry[] Find(KafkaCall call, DescribeClientQuotasRequest body)
    {
        var (quotas, hints) = security.ListQuotasAndHints(call);
        Validate(body.Filters);
        var enforced =
            from quota in quotas
            from limit in LimitsOf(quota.Value)
            select (Entity: new QuotaEntity(quota.Key, ""), Limit: limit);
        var stored =
            from hint in hints
            let value = double.Parse(hint.Value, CultureInfo.InvariantCulture)
            select (Entity: new QuotaEntity(hint.User, hint.ClientId), Limit: new Limit(hint.Key, value));
        return
        [
            .. from one in enforced.Concat(stored)
               group one.Limit by one.Entity into entity
               where entity.Key.Matches(body.Filters, body.IsStrict)
               select new DescribeClientQuotasResponse.Entry(entity.Key.Parts, [.. entity]),
        ];
    }

    private static IEnumerable<Limit> LimitsOf(Quota quota) =>
        from rate in new[] { (ProduceRate, quota.ProduceBytesPerSecond), (FetchRate, quota.FetchBytesPerSecond) }
        where rate.Item2 is not null
        select new Limit(rate.Item1, rate.Item2 is > 0 and var bytes ? bytes : Unlimited);

    private static void Validate(DescribeClientQuotasRequest.Filter[] filters)
    {
        foreach (var filter in filters)
        {
            if (filter.Type is not (UserType or ClientIdType or IpType))
            {
                throw new KafkaErrorException(
                    KafkaError.UnsupportedVersion, $"Entity type '{PrintableText.Shorten(filter.Type)}' is unknown.");
            }

            if (!Enum.IsDefined(filter.Match) || (filter.Match == EntityMatch.Exact) != (filter.Name is not null))
            {
                throw Invalid("A filter must match one name, or else the default or any entity without a name.");
            }
        }

        if (filters.DistinctBy(static filter => filter.Type).Count() < filters.Length
            || (filters.Length > 1 && filters.Any(static filter => filter.Type == IpType)))
        {
            throw Invalid("A filter names each entity type at most once, and an ip only by itself.");
        }
    }

    private Task AlterAsync(KafkaCall call, AlterClientQuotasRequest.Entry entry, bool isDryRun)
    {
        var entity = Parse(entry.Entity);
        if (entry.Changes.DistinctBy(static change => change.Key).Count() < entry.Changes.Length)
        {
            throw Invalid("The request changes a quota of this entity more than once.");
        }

        var (limits, hints) = (default(Quota), new List<QuotaHint>());
        foreach (var change in entry.Changes)
        {
            Validate(change);
            if (entity.ClientId.Length > 0 || change.Key is not (ProduceRate or FetchRate))
            {
                hints.Add(new(entity.User, entity.ClientId, change.Key, change.IsRemoval ? "" : TextOf(change)));
                continue;
            }

            var rate = change.IsRemoval ? AlterQuotaCommand.Remove : change.Value < Unlimited ? (long)change.Value : 0;
            limits = change.Key == ProduceRate
                ? limits with { ProduceBytesPerSecond = rate }
                : limits with { FetchBytesPerSecond = rate };
        }

        var changes = entry.Changes.Select(static one => one.IsRemoval ? $"no {one.Key}" : $"{one.Key}={TextOf(one)}");
        var client = entity.ClientId.Length > 0 ? $" of client id '{entity.ClientId}'" : "";
        var command = new AlterQuotaCommand(SecurityChange.NewId(), entity.User, limits, hints);
        var detail = $"set the quota{client}: {string.Join(", ", changes)}";
        return security.AlterQuotaAsync(call, command, detail, isDryRun);
    }

    private static void Validate(Change change)
    {
        if (change.Key is not (ProduceRate or FetchRate or RequestShare or MutationRate))
        {
            throw Invalid(
                $"Quota '{PrintableText.Shorten(change.Key)}' is unknown. "
                + $"Expected {ProduceRate}, {FetchRate}, {RequestShare} or {MutationRate}.");
        }

        var isByteRate = change.Key is ProduceRate or FetchRate;
        var isValid = change.Value is > 0 and <= Unlimited && (!isByteRate || double.IsInteger(change.Value));
        if (!change.IsRemoval && !isValid)
        {
            var kind = isByteRate ? "64-bit integer" : "number";
            throw Invalid($"{change.Key} must be a positive {kind}; found {TextOf(change)}.");
        }
    }

    private static string TextOf(Change change) => change.Value.ToString(CultureInfo.InvariantCulture);
}
