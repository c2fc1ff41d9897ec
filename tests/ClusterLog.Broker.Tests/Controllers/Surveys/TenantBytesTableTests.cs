using ClusterLog.Broker.Controllers.Metering;
using ClusterLog.Broker.Controllers.Surveys;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Quotas;
using ClusterLog.Protocol.Security;
using ClusterLog.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Broker.Tests.Controllers.Surveys;

public sealed class TenantBytesTableTests
{
    private readonly ManualTimeProvider _time = new();
    private readonly TenantBytesTable _table;
    private Tenant _tenant = new("a", "a.") { Limits = new(1000, 0, 0) };

    public TenantBytesTableTests() => _table = new(1, _time, NullLogger.Instance);

    private TenantAccount Account => _table.Find(_tenant)!;

    [Fact]
    public void Refresh_WhileABrokerIsDown_NeitherFreesNorWedgesTheTenant()
    {
        Assert.Null(_table.Find(_tenant));
        _table.Update(2, [Row(2, 400), Row(2, 300) with { IsOnlyCopy = true }]);
        Report(0, Row(1, 400), Row(1, 77) with { Tenant = "b" });
        Assert.Equal(1100, Account.Measured);
        Assert.Empty(_table.FindSilent([1, 2]));

        // The estimate starts while the last report still counts, and is not added to it.
        Report(TenantBytesTable.SilentAfterMs, Row(1, 400), Row(2, 400));
        Assert.Equal([2], _table.FindSilent([1, 2]));
        Assert.Equal(1100, Account.Measured);
        Report(TenantBytesTable.ReportLifetimeMs, Row(1, 400), Row(2, 400));
        Assert.Equal((1100, true), (Account.Measured, Account.IsFull));

        Report(TenantAccount.ReportLagMs, Row(1, 100), Row(2, 100));
        Assert.Equal((500, false), (Account.Measured, Account.IsFull));
        Report(TenantBytesTable.OnlyCopyLifetimeMs, Row(1, 100), Row(2, 100));
        Assert.Equal(200, Account.Measured);

        _table.Update(2, [Row(2, 150)]);
        Report(0, Row(1, 100), Row(2, 100));
        Assert.Equal(250, Account.Measured);
        _table.Refresh([]);
        Assert.Null(_table.Find(_tenant));
    }

    [Fact]
    public void Refuse_BetweenReports_CountsAcceptedBytesExactlyOnce()
    {
        Report(0, Row(1, 300));
        Account.Accept(600);

        // Neither a report that lacks the write nor one that has it changes the use.
        Report(1000, Row(1, 500));
        Assert.Equal(900, Account.Used);
        Report(1000, Row(1, 900));
        Assert.Equal(900, Account.Used);
        Assert.Null(Account.Refuse(freesSpace: false));
        Assert.Null(Account.RefuseGrowth(100));
        Assert.Contains("would store 101 more", Account.RefuseGrowth(101), StringComparison.Ordinal);

        Account.Accept(100);
        Assert.StartsWith(
            "Tenant 'a' stores 1000 bytes; its limit on stored bytes is 1000.",
            Account.Refuse(freesSpace: false),
            StringComparison.Ordinal);
        Assert.Equal(2, Account.Rejections);
        _tenant = _tenant with { Limits = default };
        Assert.Null(Account.Refuse(freesSpace: false));
    }

    [Theory]
    [InlineData(1000, TenantAccount.AllowanceBytesMin)]
    [InlineData(1L << 30, 1L << 30)]
    public void Refuse_WithDeletedBytesOnDisk_StartsOnlyBeyondTheAllowance(long limit, long allowance)
    {
        _tenant = _tenant with { Limits = new(limit, 0, 0) };
        Report(0, Row(1, 10) with { DeletedBytes = limit + allowance - 11 });
        Assert.Equal((10, true), (Account.Measured, Account.IsNearlyFull));
        Assert.Null(Account.Refuse(freesSpace: false));

        Report(1000, Row(1, 10) with { DeletedBytes = limit + allowance - 10 });
        var refusal = Account.Refuse(freesSpace: false);
        Assert.Contains("deleted bytes are still on disk", refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("Delete data", refusal, StringComparison.Ordinal);
        Assert.Null(Account.Refuse(freesSpace: true));
    }

    [Fact]
    public void MustWait_BeyondThisBrokersShareOfTheRoom_LastsUntilTheReportsHaveTheWrites()
    {
        Report(0, Row(1, 100));
        Account.Leaders = 3;
        Assert.False(Account.MustWait(5000));
        Account.Accept(200);
        Assert.Equal((false, true), (Account.MustWait(100), Account.MustWait(101)));

        // A tenant that may have consumed its writes is not refused before a report says that it is full.
        Account.Accept(700);
        Report(1000, Row(1, 100));
        Assert.True(Account.MustWait(1));
        Report(TenantAccount.ReportLagMs, Row(1, 100));
        Assert.Equal((false, false), (Account.MustWait(1), Account.IsFull));
        Report(1000, Row(1, 1000));
        Assert.Equal((false, true), (Account.MustWait(1), Account.IsFull));
    }

    [Theory]
    [InlineData(1000, TenantAccount.ReserveBytesMin)]
    [InlineData(1L << 30, 1L << 29)]
    public void Refuse_OfWritesThatFreeSpace_StartsOnlyBeyondTheReserve(long used, long reserve)
    {
        Report(0, Row(1, used));
        Report(TenantAccount.ReportLagMs + 1, Row(1, used + reserve - 1));
        Assert.NotNull(Account.Refuse(freesSpace: false));
        Assert.Null(Account.Refuse(freesSpace: true));

        Report(1000, Row(1, used + reserve));
        Assert.NotNull(Account.Refuse(freesSpace: true));
    }

    [Fact]
    public void Decode_RandomRows_RoundTripsAndSurvivesCorruption() => Assert.All(Enumerable.Range(0, 300), seed =>
    {
        var random = new Random(seed);
        var rows = Enumerable.Range(0, random.Next(5))
            .Select(i => new TenantBytes($"t{i}", random.Next(), random.Next(2) == 0, random.NextInt64(), i));
        var report = new SyncReport(BrokerFitness.Healthy, []) { Tenants = seed % 5 == 0 ? null : [.. rows] };
        var bytes = SyncReport.Call.EncodeRequest(report).ToArray();

        Assert.Equal(report.Tenants, SyncReport.Call.DecodeRequest(bytes)!.Tenants);
        Assert.Null(SyncReport.Call.DecodeRequest(bytes.AsMemory(0, random.Next(bytes.Length))));

        bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
        Assert.All(
                SyncReport.Call.DecodeRequest(bytes)?.Tenants ?? [],
                row => Assert.True(row.Bytes >= 0));
    });

    private static TenantBytes Row(int broker, long bytes) => new("a", broker, IsOnlyCopy: false, bytes);

    private void Report(long afterMs, params TenantBytes[] rows)
    {
        _time.Advance(TimeSpan.FromMilliseconds(afterMs));
        _table.Update(1, rows);
        _table.Refresh([_tenant]);
    }
}
