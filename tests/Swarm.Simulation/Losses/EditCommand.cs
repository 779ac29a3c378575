using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Simulation.Losses;

/// <summary>Checks that a resume after an edit runs a call again exactly if its key has changed.</summary>
public static class EditCommand
{
    private const string FirstKey = "v c Mean=1";

    /// <summary>Why each of three agents thinks that the call runs again; empty if it is reused.</summary>
    /// <exception cref="SimulationException">A checker failed.</exception>
    public static string[] ReasonsAfterEdit(string key, int protocol)
    {
        LogEntry.CampaignSubmitted first = Campaign(1, FirstKey, null);
        return MoveCommand.ReasonsOfResume(first, Campaign(2, key, first.Graph.Id), protocol);
    }

    /// <summary>Whether a resume reruns a batch job for an edited option, unless that is a request.</summary>
    /// <exception cref="SimulationException">A checker failed.</exception>
    public static bool IgnoresOnlyRequests()
    {
        return !Reruns("partition", ProtocolVersion.Latest) && Reruns("flags", ProtocolVersion.Latest)
            && Reruns("partition", ProtocolVersion.RequestOptions - 1);

        static bool Reruns(string option, int protocol)
        {
            LogEntry.CampaignSubmitted first = Job(option, "v1", null);
            return MoveCommand.ReasonsOfResume(first, Job(option, "v2", first.Graph.Id), protocol)[0] != "";
        }
    }

    internal static int Run(Action<string> write)
    {
        bool isRight = Reruns(FirstKey, ProtocolVersion.Latest) == 0 && Reruns("v d", ProtocolVersion.Latest) == 3
            && Reruns("w c", ProtocolVersion.Latest) == 3 && Reruns(FirstKey, ProtocolVersion.CallKeys - 1) == 3
            && IgnoresOnlyRequests();
        write(isRight ? "only a changed key reruns its call" : "seed 1: an edit reruns a call, or reuses a stale one");
        return isRight ? 0 : 1;

        static int Reruns(string key, int protocol) => ReasonsAfterEdit(key, protocol).Count(reason => reason != "");
    }

    private static LogEntry.CampaignSubmitted Job(string option, string version, CampaignId? resumes)
    {
        ActivitySpec job = new()
        {
            Name = "job",
            Plugin = "slurm",
            TimeLimit = TimeSpan.FromMinutes(1),
            Options = new Dictionary<string, string> { [option] = version },
        };
        CampaignId id = CampaignId.Parse(version);
        return new(CampaignGraph.Create(id, "edit", [job], [], new() { ResumeFrom = resumes }), Digest.Of([1]));
    }

    private static LogEntry.CampaignSubmitted Campaign(byte version, string key, CampaignId? resumes)
    {
        CarriedFile code = new($".swarm-code-{version}", 1, Digest.Of([version]), false);
        ActivitySpec call = new()
        {
            Name = "mean",
            Plugin = "noop",
            TimeLimit = TimeSpan.FromMinutes(1),
            Environment = new Dictionary<string, string>
            {
                ["SWARM_CALL"] = $"b__0_{version}",
                ["SWARM_CODE"] = $"{version}",
                ["SWARM_REUSE"] = key,
            },
            Inputs = [new ActivityInput(new DataRef.Relative(code.Path), ".swarm-code/c.dll")],
        };
        CampaignId id = CampaignId.Parse($"v{version}");
        return new(CampaignGraph.Create(id, "edit", [call], [code], new() { ResumeFrom = resumes }), Digest.Of([1]));
    }
}
