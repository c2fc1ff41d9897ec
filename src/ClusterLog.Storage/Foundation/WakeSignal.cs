using System.Runtime.InteropServices;

namespace ClusterLog.Storage.Foundation;

/// <summary>
/// Wakes one thread that waits for work; signals that come before it waits again are one. Any thread may give it. A futex (Drepper,
/// "Futexes Are Tricky"): a monitor wakes the thread into two locks that the waker still holds, and so for each write of the log twice.
/// </summary>
/// <param name="portable">Use a monitor instead: only Linux has futexes.</param>
internal sealed unsafe partial class WakeSignal(bool portable)
{
    private const int None = 0;
    private const int Given = 1;
    private const int Awaited = 2;

    // FUTEX_WAIT_PRIVATE and FUTEX_WAKE_PRIVATE.
    private const int WaitOperation = 128;
    private const int WakeOperation = 129;

    private static readonly nint FutexCall = RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 202,
        Architecture.Arm64 or Architecture.RiscV64 or Architecture.LoongArch64 => 98,
        Architecture.Arm or Architecture.X86 => 240,
        var other => throw new PlatformNotSupportedException($"Storage runs on x64, x86, Arm, RISC-V and LoongArch; this is {other}."),
    };

    // The kernel knows it by its address.
    private readonly int[] _state = GC.AllocateArray<int>(1, pinned: true);

    /// <summary>Lets the thread go on, or not wait the next time. Calls the system only where it waits.</summary>
    public void Give()
    {
        if (Interlocked.Exchange(ref _state[0], Given) != Awaited)
        {
            return;
        }

        if (portable)
        {
            PulseMonitor();
        }
        else
        {
            Call(WakeOperation, 1, timeout: null);
        }
    }

    /// <summary>Waits for a signal and takes it, but not longer than this. A signal of the system may end the wait early.</summary>
    /// <returns>Whether one was given.</returns>
    public bool Wait(TimeSpan atMost)
    {
        if (Interlocked.CompareExchange(ref _state[0], Awaited, None) == None)
        {
            if (portable)
            {
                WaitOnMonitor(atMost);
            }
            else
            {
                var (seconds, ticks) = Math.DivRem(Math.Max(0, atMost.Ticks), TimeSpan.TicksPerSecond);
                var timeout = stackalloc nint[] { (nint)seconds, (nint)(ticks * TimeSpan.NanosecondsPerTick) };
                Call(WaitOperation, Awaited, timeout);
            }
        }

        return Interlocked.Exchange(ref _state[0], None) == Given;
    }

    private void PulseMonitor()
    {
        lock (_state)
        {
            Monitor.Pulse(_state);
        }
    }

    private void WaitOnMonitor(TimeSpan atMost)
    {
        lock (_state)
        {
            if (Volatile.Read(ref _state[0]) == Awaited)
            {
                // Rounded up: a timeout of zero would make the caller spin until its deadline.
                Monitor.Wait(_state, (int)Math.Clamp(Math.Ceiling(atMost.TotalMilliseconds), 0, int.MaxValue));
            }
        }
    }

    // Whatever it returns, the state tells what has happened.
    private void Call(int operation, int value, nint* timeout)
    {
        fixed (int* state = _state)
        {
            _ = SystemCall(FutexCall, state, operation, value, timeout);
        }
    }

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint SystemCall(nint number, int* address, nint operation, nint value, nint* timeout);
}
