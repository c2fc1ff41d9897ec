using System.CommandLine;
using ClusterLog.Chaos.Nemeses;
using ClusterLog.Chaos.Scenarios;

namespace ClusterLog.Chaos.CommandLine;

/// <summary><c>list</c>: each nemesis with a sentence.</summary>
internal static class ListVerb
{
    public static Command Create()
    {
        var command = new Command("list", "Tells what can be broken, and how.");
        command.SetAction(static _ =>
        {
            Console.WriteLine("\nScenarios:");
            foreach (var scenario in Scenario.All)
            {
                Console.WriteLine($"{scenario.Name,-20}{scenario.Summary}");
            }

            Console.WriteLine("\nFaults for --nemesis:");
            var width = NemesisTable.All.Max(static nemesis => nemesis.Name.Length);
            foreach (var nemesis in NemesisTable.All)
            {
                Console.WriteLine($"{nemesis.Name.PadRight(width)}  {nemesis.Summary}");
            }

            Console.WriteLine($"\ndisks-and-clocks stands for {string.Join(", ", NemesisTable.DisksAndClocks)}.");
        });
        return command;
    }
}
