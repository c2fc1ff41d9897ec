using ClusterLog.Chaos.Swarm.Ledgers;
using ClusterLog.Checking.Histories;

namespace ClusterLog.Chaos.Tests.Swarm;

/// <summary>Each rule explains what it should, and nothing more.</summary>
public sealed class AuditTests
{
    private readonly Rules _rules = new();
    private readonly Account _group = new("group", "g", ReadingStyle.Stream) { IsNative = true };
    private readonly Account _queue = new("queue", "q", ReadingStyle.Queue) { IsNative = true };
    private readonly Dictionary<int, int> _stored = [];
    private readonly HashSet<int> _letters = [];
    private readonly Ledger _ledger;
    private TimeSpan _now;
    private long _delayed;
    private bool _hadLeaderChange;

    public AuditTests() => _ledger = new Ledger(_rules, () => _now);

    [Fact]
    public void Record_ThatEveryReaderHas_IsClean()
    {
        Open(_group, _queue);
        var entry = Send();
        Deliver(_group, entry);
        Deliver(_queue, entry);

        Assert.Empty(Judge());
    }

    [Theory]
    [InlineData(null, 60, 60, true)]
    [InlineData("8s", 9, 60, false)]
    [InlineData("8s", 2, 60, true)]
    public void Record_ThatIsGone_IsLostUnlessItWasOldEnoughThen(string? retention, int goneAt, int end, bool isLost)
    {
        if (retention is not null)
        {
            _rules.Topic["retention.time"] = retention;
        }

        Send(isStored: false);
        _now = TimeSpan.FromSeconds(goneAt);
        _ledger.OnStart(partition: 0, earliest: 1);
        _now = TimeSpan.FromSeconds(end);

        Assert.Equal(isLost ? [Violation.Lost] : [], Judge());
    }

    [Fact]
    public void Retention_OfARecordThatIsStillStored_ExplainsNothing()
    {
        _rules.Topic["retention.time"] = "1s";
        Open(_group, _queue);
        Send();
        _now = TimeSpan.FromMinutes(1);

        Assert.Equal([Violation.Undelivered, Violation.Undelivered], Judge());
    }

    [Theory]
    [InlineData("retention.bytes", "32KiB", 10, true)]
    [InlineData("retention.bytes", "32KiB", 100, false)]
    [InlineData("depth.records", "100", 10, true)]
    [InlineData("depth.records", "100", 100, false)]
    public void SizeLimit_ExplainsOnlyARecordWithEnoughAfterIt(string name, string limit, int later, bool isLost)
    {
        _rules.Topic[name] = limit;
        _rules.Topic["overflow"] = "drop-oldest";
        Send(isStored: false);
        for (var count = 0; count < later; count++)
        {
            Send();
        }

        Assert.Equal(isLost ? [Violation.Lost] : [], Judge());
    }

    [Fact]
    public void MemoryDurability_ExplainsOnlyWhatAPowerLossCanHaveTaken()
    {
        _rules.Topic["durability"] = "memory";
        Send(isStored: false);
        Assert.Equal([Violation.Lost], Judge());

        _rules.PowerLossesEnd = TimeSpan.MaxValue;
        Assert.Empty(Judge());

        _now += TimeSpan.FromSeconds(1);
        _ledger.EndPowerLosses();
        Send(isStored: false);
        Assert.Equal([Violation.Lost], Judge());
    }

    [Fact]
    public void MemoryDurability_WhileNothingIsLost_ExcusesNoReader()
    {
        _rules.Topic["durability"] = "memory";
        _rules.PowerLossesEnd = TimeSpan.MaxValue;
        Open(_group);
        Send();
        Assert.Equal([Violation.Undelivered], Judge());

        Send(isStored: false);
        Assert.Empty(Judge());
    }

    [Theory]
    [InlineData(Outcome.Ok, false)]
    [InlineData(Outcome.Unknown, false)]
    [InlineData(Outcome.Failed, true)]
    public void Purge_ThatWasRefused_ExplainsNothing(Outcome outcome, bool isLost)
    {
        Send(isStored: false);
        Run(new Operation("purge", Effect.Deletes, null), outcome);

        Assert.Equal(isLost ? [Violation.Lost] : [], Judge());
    }

    [Theory]
    [InlineData(Explanations.DelayQueueSender, 2, false)]
    [InlineData(Explanations.DelayQueueSender, 1, true)]
    [InlineData(KeyOrder.NativeSender, 2, true)]
    public void LastRelease_ExplainsOnlyADelayQueuesLossBeforeTheRolloutEnded(string sender, int end, bool isLost)
    {
        _rules.RolloutEnds = TimeSpan.FromSeconds(end);
        Send(entry => entry with { Sender = sender, SentAt = TimeSpan.FromSeconds(1) }, isStored: false);

        Assert.Equal(isLost ? [Violation.Lost] : [], Judge());
    }

    [Fact]
    public void Purge_BeforeARecordWasSent_DoesNotExplainIt()
    {
        Run(new Operation("purge", Effect.Deletes, null), Outcome.Ok);
        Send(isStored: false);

        Assert.Equal([Violation.Lost], Judge());
    }

    [Theory]
    [InlineData(0, false, false, false)]
    [InlineData(1, false, false, true)]
    [InlineData(1, true, false, false)]
    [InlineData(1, false, true, false)]
    public void Compaction_ByAnotherPartition_NeedsAGrowthOrTheLastRelease(
        int laterPartition, bool isGrown, bool isUpgraded, bool isLost)
    {
        _rules.RolloutEnds = isUpgraded ? TimeSpan.MaxValue : TimeSpan.Zero;
        _rules.Topic["cleanup"] = "compact";
        Send(entry => entry with { Key = "k" }, isStored: false);
        Send(entry => entry with { Key = "k" }, partition: laterPartition);
        Run(new Operation("more partitions", isGrown ? Effect.Grows : Effect.Resizes, null), Outcome.Ok);

        Assert.Equal(isLost ? [Violation.Lost] : [], Judge());
    }

    [Fact]
    public void CleanupAcked_BeforeASubscriptionIsDone_ExplainsNothing()
    {
        _rules.Topic["cleanup"] = "acked";
        Open(_queue);
        var entry = Send(isStored: false);
        Deliver(_queue, entry, Handling.Fail);
        Assert.Equal([Violation.Lost, Violation.Undelivered], Judge());

        Deliver(_queue, entry);
        Assert.Empty(Judge());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void FinishedRecord_ThatIsStillOnDisk_IsOwedUnlessReadById(bool readsById)
    {
        _rules.Topic["cleanup"] = "acked";
        Open(_queue, new Account("reader", "r", ReadingStyle.Stream) { ReadsById = readsById });
        Deliver(_queue, Send());

        Assert.Equal(readsById ? [] : [Violation.Undelivered], Judge());
    }

    [Fact]
    public void Reject_WithoutItsDeadLetter_IsUndelivered()
    {
        Open(_queue);
        var entry = Send();
        Deliver(_queue, entry, Handling.Reject);
        Assert.Equal([Violation.Undelivered], Judge());

        _letters.Add(entry.Id);
        Assert.Empty(Judge());
    }

    [Fact]
    public void Ttl_DropsOnlyWhatMustBeCounted_AndNothingThatMustBeADeadLetter()
    {
        _rules.Queue["ttl"] = "2s";
        Open(_queue);
        Send();
        _now = TimeSpan.FromSeconds(10);
        Assert.Empty(Judge());
        Assert.Equal((1, 1), _ledger.Read(ledger => new Audit(ledger, Observe()).CountDeletedWork()));

        _rules.Queue["discards"] = "dead-letter";
        Assert.Equal([Violation.Undelivered], Judge());
    }

    [Fact]
    public void Retention_OfWorkWithoutAWorker_MustBeCounted()
    {
        _rules.Topic["retention.time"] = "3s";
        _queue.Refusal = "nobody works on it";
        Open(_queue);
        Send(isStored: false);
        Send();
        _now = TimeSpan.FromSeconds(10);

        Assert.Empty(Judge());
        Assert.Equal((1, 2), _ledger.Read(ledger => new Audit(ledger, Observe()).CountDeletedWork()));
        Assert.Equal(1, _ledger.Read(ledger => new Audit(ledger, Observe()).CountTrimmedWork()));

        // It may now have expired first, which another counter counts.
        _rules.Queue["ttl"] = "2s";
        Assert.Equal(0, _ledger.Read(ledger => new Audit(ledger, Observe()).CountTrimmedWork()));
    }

    [Fact]
    public void LongDelay_MustStayScheduledAndUndelivered()
    {
        Open(_queue);
        var entry = Send(entry => entry with { Delay = Entry.LongDelay });
        Assert.Equal([Violation.Lost], Judge());

        _delayed = 1;
        Assert.Empty(Judge());

        Deliver(_queue, entry);
        Assert.Equal([Violation.Early], Judge());
    }

    [Theory]
    [InlineData(true, true, false)]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    public void Delay_EndsEarly_OnlyIfItsExpiredRecordWasRedriven(bool expires, bool isRedriven, bool isEarly)
    {
        _rules.Queue["discards"] = "dead-letter";
        Open(_queue);
        var entry = Send(entry => entry with { Delay = Entry.LongDelay, Ttl = expires ? TimeSpan.Zero : null });
        Run(new Operation("redrive", Effect.Redrives, _queue), isRedriven ? Outcome.Ok : Outcome.Failed);

        Deliver(_queue, entry);

        Assert.Equal(isEarly ? [Violation.Early] : [], Judge());
    }

    [Fact]
    public void Reschedule_ThatSucceeded_MakesTheRecordOwed()
    {
        Open(_queue);
        var entry = Send(entry => entry with { Delay = Entry.LongDelay });
        Run(new Operation("reschedule", Effect.Reschedules, null) { Entry = entry }, Outcome.Ok);

        Assert.Equal([Violation.Undelivered], Judge());
    }

    [Fact]
    public void Record_ThatBrokersForward_IsLostUnlessTheTopicCanStayFull()
    {
        Send(entry => entry with { IsForwarded = true }, isStored: false);
        Assert.Equal([Violation.Lost], Judge());
        Assert.Equal((0, 1), _ledger.Read(ledger => new Audit(ledger, Observe()).CountDeletedWork()));

        _rules.Topic["depth.records"] = "100";
        Assert.Empty(Judge());
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    public void Backup_OwesAForwardedRecordOnlyIfItHadArrived(bool isForwarded, bool hadArrived, bool isOwed)
    {
        var backup = new Account("backup", "b", ReadingStyle.Stream);
        Open(_group, backup);
        var entry = Send(entry => entry with { IsForwarded = isForwarded });
        backup.EntitledUntil = _now;
        _now += TimeSpan.FromSeconds(hadArrived ? 0 : 1);
        Deliver(_group, entry);

        Assert.Equal(isOwed ? [Violation.Undelivered] : [], Judge());
    }

    [Fact]
    public void Record_FromSns_IsLostUnlessItsQueueCanBeFull()
    {
        Open(_queue);
        Send(entry => entry with { IsDroppedIfRefused = true }, isStored: false);
        Assert.Equal([Violation.Lost, Violation.Undelivered], Judge());

        _rules.Queue["depth.records"] = "100";
        Assert.Empty(Judge());
    }

    [Fact]
    public void Record_ThatWasAborted_MustNotBeSeen()
    {
        var entry = Send();
        _ledger.Answer(entry, Outcome.Failed, "aborted");

        Assert.Equal([Violation.Forbidden], Judge());
    }

    [Fact]
    public void Record_WithAnotherValue_IsChanged()
    {
        Open(_group);
        _ledger.Deliver(_group, $"{Send().Body}!", key: null, position: null, Handling.Accept);

        Assert.Equal([Violation.Changed], Judge());
    }

    [Theory]
    [InlineData("1h", true)]
    [InlineData("1s", false)]
    public void MessageId_StoredAgain_IsWrongWithinTheWindow(string window, bool isWrong)
    {
        _rules.Topic["deduplication.window"] = window;
        var original = Send(entry => entry with { Key = "k", MessageId = "id" });
        Send(entry => entry with { Key = "k", MessageId = "id", Original = original });

        Assert.Equal(isWrong ? [Violation.Duplicated] : [], Judge());
    }

    [Theory]
    [InlineData(nameof(Effect.None), true)]
    [InlineData(nameof(Effect.Grows), true)]
    [InlineData(nameof(Effect.Resizes), false)]
    public void Key_OutOfOrder_IsWrongUnlessTheTopicWasResized(string effect, bool isWrong)
    {
        Open(_group);
        var first = Send(entry => entry with { Key = "k" });
        Deliver(_group, Send(entry => entry with { Key = "k" }));
        Deliver(_group, first);
        Run(new Operation("a command", Enum.Parse<Effect>(effect), null), Outcome.Ok);

        Assert.Equal(isWrong ? [Violation.Reordered] : [], Judge());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Key_OfAFailedRecord_MustWaitUntilThatIsAccepted(bool waits)
    {
        _rules.Queue["order"] = "key";
        Open(_queue);
        var first = Send(entry => entry with { Key = "k" });
        var second = Send(entry => entry with { Key = "k" });
        Deliver(_queue, first, Handling.Fail);
        Deliver(_queue, waits ? first : second);
        Deliver(_queue, waits ? second : first);

        Assert.Equal(waits ? [] : [Violation.Reordered], Judge());
    }

    [Theory]
    [InlineData(true, true, false)]
    [InlineData(true, false, true)]
    [InlineData(false, true, true)]
    public void Record_StoredTwice_IsWrongUnlessForwardedAcrossALeaderChange(bool isForwarded, bool moved, bool isWrong)
    {
        _stored[Send(entry => entry with { IsForwarded = isForwarded }).Id] = 2;
        _hadLeaderChange = moved;

        Assert.Equal(isWrong ? [Violation.Duplicated] : [], Judge());
    }

    private void Open(params Account[] accounts) => Array.ForEach(accounts, _ledger.Open);

    private Entry Send(Func<Entry, Entry>? change = null, bool isStored = true, int partition = 0)
    {
        _now += TimeSpan.FromMilliseconds(1);
        change ??= entry => entry;
        var entry = _ledger.Add(id => change(new Entry(id, KeyOrder.NativeSender, $"{id} body", _now)));
        _ledger.Locate(entry, new Position(partition, entry.Id));
        _ledger.Confirm(entry);
        if (isStored)
        {
            _stored[entry.Id] = 1;
        }

        return entry;
    }

    private void Deliver(Account account, Entry entry, Handling handling = Handling.Accept) =>
        _ledger.Deliver(account, entry.Body, entry.Key, position: null, handling);

    private void Run(Operation operation, Outcome outcome)
    {
        _now += TimeSpan.FromMilliseconds(1);
        _ledger.Begin(operation);
        _ledger.End(operation, outcome);
    }

    private Observation Observe() => new(_now, _stored, new Dictionary<Account, Observation.QueueState>
    {
        [_queue] = new(_letters, Unfinished: 0, _delayed, ""),
    });

    private string[] Judge() => _ledger.Read(ledger =>
    {
        var audit = new Audit(ledger, Observe() with { HadLeaderChange = _hadLeaderChange });
        return audit.FindDebts().Concat(audit.FindWrongs()).Select(violation => violation.Kind).ToArray();
    });
}
