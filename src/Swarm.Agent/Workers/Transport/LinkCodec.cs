using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Plugins;
using Swarm.Protocol;
using Raw = Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Transport;

/// <summary>Encodes and decodes what an agent and its worker say about programs.</summary>
internal static class LinkCodec
{
    /// <summary>The version of link.proto. A change that the other side must understand raises it.</summary>
    internal const int Version = 1;

    /// <summary>The longest time that a worker can name.</summary>
    internal const long MaxMicros = 1L << 50;

    private const int MaxTailLength = 64 << 10;
    private const int MaxMessageLength = 1000;

    /// <summary>The end of its wall time that a worker reserves for saving checkpoints and exits.</summary>
    internal static readonly TimeSpan LeavingTime = TimeSpan.FromMinutes(1);

    // A worker learns nothing about the rest of the campaign.
    private static readonly Lazy<CampaignGraph> s_noGraph = new(() => CampaignGraph.Create(
        CampaignId.Parse("none"), "none", [new ActivitySpec { Name = "none", Plugin = "none" }], []));

    internal static Raw.Execution Write(ExecutionOptions options) => new()
    {
        PassEnvironment = { options.PassEnvironment },
        MaxLogBytes = options.MaxLogBytes,
        KillGraceMicros = (long)options.KillGrace.TotalMicroseconds,
        MemoryLimits = (int)options.MemoryLimits,
        PinCores = options.PinCores,
        MaxOutputBytes = options.MaxOutputBytes,
        Sandbox = (int)options.Sandbox,
        SandboxShows = { options.SandboxShows },
        SandboxHides = { options.SandboxHides, options.SecretFiles },
        Containers = { options.Containers },
        ContainerRun = { options.ContainerRun },
        ContainerMounts = { options.ContainerMounts },
        ModulesHome = EnvironmentTools.ModulesHomeOf(options) ?? "",
        ModulePaths = { options.Modules.Paths },
    };

    internal static ExecutionOptions Read(Raw.Execution wire) => new()
    {
        PassEnvironment = wire.PassEnvironment,
        MaxLogBytes = wire.MaxLogBytes,
        KillGrace = TimeSpan.FromMicroseconds(wire.KillGraceMicros),
        MemoryLimits = (MemoryLimits)wire.MemoryLimits,
        PinCores = wire.PinCores,
        MaxOutputBytes = wire.MaxOutputBytes,
        Sandbox = (SandboxUse)wire.Sandbox,
        SandboxShows = [.. wire.SandboxShows.Where(Path.Exists)],
        SandboxHides = wire.SandboxHides,
        Containers = wire.Containers,
        ContainerRun = wire.ContainerRun,
        ContainerMounts = wire.ContainerMounts,
        Modules = new ModuleOptions
        {
            Home = Directory.Exists(wire.ModulesHome) ? wire.ModulesHome : null,
            Paths = wire.ModulePaths,
        },
    };

    internal static Protocol.V1.Activity Write(ActivitySpec spec) => ActivityWriter.Write(spec);

    /// <exception cref="SwarmException">This version cannot read it.</exception>
    internal static ActivitySpec Read(Protocol.V1.Activity wire)
    {
        List<CampaignProblem> problems = [];
        ActivitySpec spec = new ActivityReader(problems).Read(wire);
        return problems is [var first, ..] ? throw new SwarmException(ErrorCode.CannotStart, $"{first}") : spec;
    }

    /// <summary>Leaves out the inputs and all URLs, which may hold credentials.</summary>
    internal static Raw.Begin Write(RunOrder order)
    {
        ActivitySpec spec = order.Spec;
        return new Raw.Begin
        {
            Campaign = order.Activity.Campaign.Text,
            Index = order.Activity.Index,
            Attempt = order.Attempt.Number,
            LeaseMicros = LeaseRule.LongestMicros(spec),
            Activity = ActivityWriter.Write(new ActivitySpec
            {
                Name = spec.Name,
                Plugin = spec.Plugin,
                Options = spec.Options
                    .ExceptBy(CommonOptions.Without(spec).Options.Keys.Except([EngineProjects.Option]), one => one.Key)
                    .ToDictionary(one => one.Key, one => one.Key == CommonOptions.Mounts ? one.Value : "yes"),
                Environment = spec.Environment,
                Outputs =
                    [.. spec.Outputs.Select(one => one is DataRef.Uri ? new DataRef.Relative(one.BaseName) : one)],
                OutputPatterns = spec.OutputPatterns,
                WorkingDirectory = spec.WorkingDirectory,
                OutputDirectory = spec.OutputDirectory,
                Resources = spec.Resources,
                Checkpoint = spec.Checkpoint,
                StandardInput = spec.StandardInput,
                StandardOutput = spec.StandardOutput,
                StandardError = spec.StandardError,
            }),
        };
    }

    /// <exception cref="SwarmException">This version cannot read the activity.</exception>
    internal static RunOrder Read(Raw.Begin wire)
    {
        ActivityId id = new(CampaignId.Parse(wire.Campaign), wire.Index);
        return new RunOrder(id, new Attempt(wire.Attempt), s_noGraph.Value, new Dictionary<int, ProducedOutput>())
        {
            Adjusted = Read(wire.Activity),
        };
    }

    internal static Raw.Program Write(ProcessSpec process, Workspace workspace)
    {
        Invariant.That(
            (process.OutputPath ?? workspace.OutputLog) == workspace.OutputLog
                && (process.ErrorPath ?? workspace.ErrorLog) == workspace.ErrorLog,
            "a program on a worker writes only its attempt's logs");
        return new Raw.Program
        {
            Words = { process.FileName, process.Arguments },
            WorkingDirectory = process.WorkingDirectory,
            Environment = { process.Environment.ToDictionary() },
            LimitMicros = process.TimeLimit is { } limit ? Math.Max(1, (long)limit.TotalMicroseconds) : 0,
            ReadsInput = process.InputPath is not null,
            LogsOutput = process.OutputPath is not null,
            LogsError = process.ErrorPath is not null,
            OutputFile = process.OutputFile ?? "",
            ErrorFile = process.ErrorFile ?? "",
            FailurePatterns = { process.FailurePatterns },
            Masked = { process.Masked },
            Key = process.Key ?? "",
            Forgets = { process.Forgets },
        };
    }

    /// <summary>The program without its standard input and its logs.</summary>
    /// <param name="localize">Replaces the agent's path of the workspace by the worker's.</param>
    /// <param name="inherited">The worker's variables, which the agent's override.</param>
    internal static ProcessSpec Read(
        Raw.Program wire, Func<string, string> localize, IEnumerable<KeyValuePair<string, string>> inherited) => new()
        {
            FileName = localize(wire.Words[0]),
            Arguments = [.. wire.Words.Skip(1).Select(localize)],
            WorkingDirectory = localize(wire.WorkingDirectory),
            Environment = wire.Environment.UnionBy(inherited, one => one.Key)
                .ToDictionary(one => one.Key, one => localize(one.Value)),
            TimeLimit = wire.LimitMicros > 0 ? TimeSpan.FromMicroseconds(wire.LimitMicros) : null,
            OutputFile = wire.OutputFile.Length > 0 ? wire.OutputFile : null,
            ErrorFile = wire.ErrorFile.Length > 0 ? wire.ErrorFile : null,
            FailurePatterns = wire.FailurePatterns,
            Masked = wire.Masked,
        };

    internal static Raw.Exit Write(ProcessResult result) => new()
    {
        End = (int)result.End,
        Code = result.ExitCode,
        Cause = (int)result.Cause,
        OutputTail = result.OutputTail,
        ErrorTail = result.ErrorTail,
        Usage = ModelCodec.Encode(result.Usage),
        IsOutputCut = result.IsOutputCut,
        FailureMatch = result.FailureMatch ?? "",
        RunMicros = (long)result.RunTime.TotalMicroseconds,
        AgeMicros = (long)result.Age.TotalMicroseconds,
    };

    /// <exception cref="FormatException">A figure is out of range.</exception>
    internal static ProcessResult Read(Raw.Exit wire) => !Enum.IsDefined((ProcessEnd)wire.End)
        ? throw new FormatException("a program has ended in an unknown way")
        : new((ProcessEnd)wire.End, wire.Code, EndOf(wire.OutputTail), EndOf(wire.ErrorTail))
        {
            Usage = ModelCodec.Decode(wire.Usage),
            RunTime = TimeSpan.FromMicroseconds(Math.Clamp(wire.RunMicros, 0, MaxMicros)),
            Age = TimeSpan.FromMicroseconds(Math.Clamp(wire.AgeMicros, 0, MaxMicros)),
            Cause = wire.End == (int)ProcessEnd.NotStarted
                ? (StatusCause)wire.Cause : StatusCause.None,
            IsOutputCut = wire.IsOutputCut,
            FailureMatch = wire.FailureMatch.Length == 0 ? null : string.Join(
                '\n', wire.FailureMatch.Split('\n', 2).Select(line => Printable.Of(line, MaxMessageLength))),
        };

    /// <summary>A worker can report only what concerns its own attempt. All else counts as its loss.</summary>
    internal static SwarmException Read(Raw.Failure wire) => new(
        (ErrorCode)wire.Code is ErrorCode.CannotStart or ErrorCode.PluginRefused or ErrorCode.BadReference
            or ErrorCode.OutputRejected or ErrorCode.DiskFull or ErrorCode.ChecksumMismatch
            ? (ErrorCode)wire.Code : ErrorCode.JobLost,
        Printable.Of(wire.Message, MaxMessageLength))
    {
        Facts = FactsOfLoss(wire.Cause),
    };

    /// <summary>The facts of a worker's reason for leaving or giving up. Only the end of its time counts.</summary>
    internal static StatusFacts FactsOfLoss(int cause) =>
        (StatusCause)cause == StatusCause.WallTimeEnded
            ? StatusFacts.Of(StatusCause.WallTimeEnded) : StatusFacts.None;

    private static string EndOf(string tail) => tail[Math.Max(0, tail.Length - MaxTailLength)..];
}
