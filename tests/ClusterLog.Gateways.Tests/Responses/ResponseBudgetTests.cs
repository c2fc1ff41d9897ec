using ClusterLog.Client;
using ClusterLog.Gateways.Responses;
using ClusterLog.Protocol;
using ClusterLog.Testing;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace ClusterLog.Gateways.Tests.Responses;

public sealed class ResponseBudgetTests
{
    private const int MiB = 1 << 20;
    private const int Large = 17 * MiB;

    private readonly ManualTimeProvider _time = new();
    private readonly ResponseBudget _budget;

    public ResponseBudgetTests() => _budget = new(16 * MiB, _time);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void TryHold_OrdinaryResponses_FillTheBudget()
    {
        List<ResponseShare> shares = [.. Enumerable.Range(0, 100).Select(_ => _budget.Open())];

        Assert.Equal(16, shares.Count(static share => share.TryHold(MiB)));
        Assert.True(shares[^1].TryHold(ResponseBudget.FreeBytesMax));

        shares.ForEach(static share => share.Dispose());
        Assert.Equal(0, _budget.HeldBytes);
    }

    [Fact]
    public void TryHold_LargeResponseFillsTheBudget_LeavesAQuarterToOrdinaryOnes()
    {
        using var large = Holding(Large);
        using var other = _budget.Open();

        Assert.False(other.TryHold(Large));
        Assert.True(large.TryHold(2 * Large));
        Assert.Equal(4, Enumerable.Range(0, 10).Count(_ => _budget.Open().TryHold(MiB)));
    }

    [Fact]
    public async Task Run_WithoutRoom_HoldsNothingAndRepeatsInTheOrderOfArrival()
    {
        using var holder = Holding(Large);
        using var first = _budget.Open();
        using var second = _budget.Open();
        var firstRead = TakeAsync(first, MiB, Large);
        var secondRead = TakeAsync(second, MiB, Large);
        Assert.Equal(Large, _budget.HeldBytes);
        Assert.True(holder.IsInTheWay);

        holder.Dispose();
        Assert.True(await firstRead);
        Assert.False(secondRead.IsCompleted);
        Assert.False(holder.TryHold(Large));

        first.Dispose();
        Assert.True(await secondRead);
        Assert.Equal(Large + MiB, _budget.HeldBytes);
    }

    [Fact]
    public async Task Run_BehindManyResponsesOfOneOwner_OwnersTakeTurns()
    {
        var holder = _budget.Open("a");
        holder.Take(Large);
        var waiting = "aaabbc".Select(owner => _budget.Open($"{owner}"))
            .ToDictionary(static share => TakeAsync(share, Large));
        var served = "";

        while (waiting.Count > 0)
        {
            holder.Dispose();
            Assert.True(waiting.Remove(await Task.WhenAny(waiting.Keys), out holder));
            served += holder.Owner;
        }

        Assert.Equal("bcabaa", served);
    }

    [Fact]
    public async Task Run_WhileItsOwnerSendsOrdinaryResponses_KeepsItsPlace()
    {
        using var holder = Holding(Large);
        using var first = _budget.Open("a");
        using var second = _budget.Open("b");
        var firstRead = TakeAsync(first, Large);
        var secondRead = TakeAsync(second, Large);
        using (var ordinary = _budget.Open("a"))
        {
            ordinary.Take(MiB);
        }

        holder.Dispose();

        Assert.Same(firstRead, await Task.WhenAny(firstRead, secondRead));
    }

    [Fact]
    public async Task Run_NoRoomInTime_IsRefusedWithARetry()
    {
        using var holder = Holding(Large);
        using var share = _budget.Open();
        var read = TakeAsync(share, Large);

        _time.Advance(ResponseShare.WaitMax);

        var error = await Assert.ThrowsAsync<ClusterLogException>(() => read);
        Assert.Equal(ErrorCode.TooManyRequests, error.Code);
        Assert.Equal(Large, _budget.HeldBytes);
    }

    [Fact]
    public async Task Stream_NoRoomForOneItem_ReturnsEachItemOnce()
    {
        using var holder = Holding(Large);
        using var share = _budget.Open();
        int[] sizes = [MiB, Large, MiB];
        var next = 0;
        var items = share.StreamAsync(_ => ReadFrom(next).ToAsyncEnumerable(), Token)
            .Select(index => next = index + 1)
            .ToListAsync(Token)
            .AsTask();
        Assert.Equal(1, next);

        holder.Dispose();

        var returned = await items;
        Assert.Equal([1, 2, 3], returned);
        Assert.Equal(0, _budget.HeldBytes);

        IEnumerable<int> ReadFrom(int start)
        {
            for (var index = start; index < sizes.Length; index++)
            {
                share.Take(sizes[index]);
                yield return index;
                share.Give(sizes[index]);
            }
        }
    }

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(true, true, false)]
    [InlineData(true, false, true)]
    public void StallGuard_AfterItsTime_AbortsOnlyAnUnsentResponseThatIsInTheWay(
        bool isNeeded, bool isSent, bool isAborted)
    {
        var lifetime = new Lifetime();
        var context = new DefaultHttpContext();
        context.Features.Set<IHttpRequestLifetimeFeature>(lifetime);
        using var share = Holding(Large);
        using var guard = StallGuard.Start(context, share, StallGuard.StepBytes)!;
        _time.Advance(StallGuard.StepTime - TimeSpan.FromSeconds(1));
        if (isNeeded)
        {
            Assert.False(_budget.Open().TryHold(Large));
        }

        if (isSent)
        {
            guard.Dispose();
        }

        Assert.False(lifetime.IsAborted);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(isAborted, lifetime.IsAborted);
    }

    /// <summary>Returns whether the read that succeeded had a reservation.</summary>
    private static Task<bool> TakeAsync(ResponseShare share, params int[] sizes) => share.RunAsync(
        () =>
        {
            Array.ForEach(sizes, bytes => share.Take(bytes));
            return Task.FromResult(share.HasReservation);
        },
        Token);

    private ResponseShare Holding(int bytes)
    {
        var share = _budget.Open();
        share.Take(bytes);
        return share;
    }

    private sealed class Lifetime : IHttpRequestLifetimeFeature
    {
        public bool IsAborted { get; private set; }

        public CancellationToken RequestAborted { get; set; }

        public void Abort() => IsAborted = true;
    }
}
