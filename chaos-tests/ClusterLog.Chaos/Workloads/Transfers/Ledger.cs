using System.Collections.Concurrent;
using System.Text.Json;

namespace ClusterLog.Chaos.Workloads.Transfers;

/// <summary>The ledger topic as one reader saw it. Each pipeline books each input as a debit and a credit. Thread safe.</summary>
internal sealed class Ledger(string reader)
{
    /// <summary>Each account is a partition of the ledger topic.</summary>
    public const int Accounts = 3;

    private readonly ConcurrentDictionary<Booking, int> _counts = new();

    public static Booking[] Book(string pipeline, long input)
    {
        var (account, cents) = ((int)(input % Accounts), 1 + (input % 997));
        return [new(pipeline, input, account, -cents), new(pipeline, input, (account + 1) % Accounts, cents)];
    }

    public void Add(ReadOnlySpan<byte> value) => _counts.AddOrUpdate(JsonSerializer.Deserialize<Booking>(value)!, 1, static (_, count) => count + 1);

    public bool HasAll(string pipeline, IEnumerable<long> inputs) => inputs.SelectMany(input => Book(pipeline, input)).All(_counts.ContainsKey);

    public LedgerAudit Audit(string pipeline, IReadOnlyCollection<long> inputs)
    {
        var expected = inputs.SelectMany(input => Book(pipeline, input)).ToHashSet();
        var found = _counts.Where(one => one.Key.Pipeline == pipeline).ToDictionary();
        var wrong = expected.Union(found.Keys).Where(one => !expected.Contains(one) || found.GetValueOrDefault(one) != 1);
        return new(
            pipeline, reader, inputs.Count, found.Sum(static one => one.Key.Cents * one.Value), [.. wrong.Select(one => $"{one} {found.GetValueOrDefault(one)} times")]);
    }

    internal sealed record Booking(string Pipeline, long Input, int Account, long Cents)
    {
        public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this);
    }
}
