using System.Collections.Concurrent;

namespace Orders;

/// <summary>
/// Stands for a slow service that sometimes fails. It knows payments by the order's number, so a repeat charges once.
/// </summary>
internal sealed class Bank
{
    private readonly ConcurrentDictionary<int, decimal> _payments = [];
    private int _failures;

    public int Payments => _payments.Count;

    public int Failures => _failures;

    public async Task ChargeAsync(Order order, CancellationToken cancellationToken)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(1), cancellationToken);
        if (Random.Shared.Next(5) == 0)
        {
            Interlocked.Increment(ref _failures);
            throw new TimeoutException("The bank does not answer.");
        }

        _payments[order.Number] = order.Total;
    }

    public void Refund(int number)
    {
        if (!_payments.ContainsKey(number))
        {
            throw new InvalidOperationException($"Order {number} was never paid.");
        }

        _payments[number] = 0;
    }
}
