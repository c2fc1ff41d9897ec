using ClusterLog.PowerLoss;
using ClusterLog.Server;
using ClusterLog.Server.Commands;

var variables = Environment.GetEnvironmentVariables();
var options = PowerLossOptions.Read(variables);
var control = new DiskControl(variables["POWER_LOSS_CONTROL"] as string, TimeProvider.System);
await Console.Error.WriteLineAsync($"Unsynced writes live in this process's memory only: {options}.");
var console = new ServerConsole(
    Console.Out, Console.Error, variables, disk => new TroubledDisk(new PowerLossDisk(disk, options), control))
{
    Time = new JumpingClock(variables["POWER_LOSS_CLOCK"] as string),
};
return await ServerCommand.InvokeAsync(args, console);
