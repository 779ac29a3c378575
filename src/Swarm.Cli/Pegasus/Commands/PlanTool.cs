using System.Text.Json;
using Swarm.Cli.Local;
using Swarm.Cli.Pegasus.Runs;
using Swarm.Formats.Pegasus;
using Swarm.Formats.Pegasus.Outputs;
using Swarm.Formats.Pegasus.Planning;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;

namespace Swarm.Cli.Pegasus.Commands;

/// <summary><c>pegasus-plan</c>: imports a workflow into a submit directory, and starts it on request.</summary>
internal sealed class PlanTool(ToolArguments given, CommandContext context)
{
    private readonly Dictionary<string, string?> _variables = [];
    private readonly Guid _uuid = Guid.NewGuid();
    private readonly SubmitLayout _layout = new(given);
    private readonly string _file = Path.GetFullPath(given.Operand ?? given.Value("dax") ?? "workflow.yml");

    internal static Tool Tool => new(
        "plan",
        "[WORKFLOW]",
        "define,D= conf= dax,d= dir= relative-dir= relative-submit-dir= basename,b= sites,s= output-sites,o= "
        + "output-dir,O= output-map,m= input-dir,I= transformations-dir,t= cache,c= inherited-rc-files= reuse= "
        + "force,f cluster,C= submit,S json,J verbose,v quiet,q version,V cleanup= nocleanup,n staging-site= "
        + "randomdir,r? job-prefix,j= force-replan rescue= forward,F= java-option,X=",
        (given, context, token) => given.Has("version")
            ? context.Terminal.Output.WriteLineAsync(Braindump.PegasusVersion, token)
            : new PlanTool(given, context).RunAsync(token));

    private static KeyValuePair<string, string> Definition(string text) =>
        text.Split('=', 2) is [{ Length: > 0 } key, { } value] ? new(key, value)
            : throw new FormatException($"-D{Printable.Of(text)} is not a property. Write -Dkey=value.");

    // A rescue must not take an output for the input that it has replaced.
    private static StoredPlan.Input[] InputsOf(FrozenCampaign frozen, PegasusImporter importer, OutputPlan outputs)
    {
        HashSet<string> replaced =
        [
            .. frozen.Graph.Activities.Where(spec => !spec.IsIntermediate).SelectMany(spec =>
                spec.Outputs.OfType<DataRef.Relative>().SelectMany(output => spec.Inputs.Select(input => input.Name)
                        .Where(name => RefPath.IsWithin(name, output.Path)).Append(output.Path))
                    .SelectMany(name => outputs.PlacesOf(spec.Name, name))).Where(File.Exists),
        ];
        return [.. frozen.Files.Select(
            file => new StoredPlan.Input(file.Carried.Path, file.FullPath, ChecksumOf(file)))];

        string? ChecksumOf(LocalFile file)
        {
            if (importer.Checksums.TryGetValue(file.FullPath, out Digest checksum))
            {
                return $"{checksum}";
            }

            return replaced.Contains(file.FullPath) ? $"{file.Carried.Digest}" : null;
        }
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        (PegasusImporter importer, FrozenCampaign frozen, SubmitFolder folder, OutputPlan outputs) =
            Plan(cancellationToken);
        RunState state = new(_uuid, BaseNameOf(frozen.Graph.Name), JobCounts.Of(frozen.Graph.Activities.Count));
        Dictionary<string, string> braindump = new(Braindump.Of(folder, state, context))
        {
            ["dax"] = _file,
            ["dax_label"] = frozen.Graph.Name,
            ["basedir"] = _layout.Base,
            ["planner_arguments"] = ShellWords.Join(ExportRedactor.Arguments(given.Words, [])),
        };
        StoredPlan plan = new(
            braindump, MaskedCampaign.Of(frozen.Bytes.Span, _variables), InputsOf(frozen, importer, outputs), outputs);
        await StoreAsync(folder, plan, state, cancellationToken);
        if (!given.Has("quiet"))
        {
            context.Terminal.WriteMessage($"Outputs go to {outputs.Describe()}");
        }

        await (given.Has("submit") ? RunTool.StartAsync(folder, plan, given.Has("json"), context, cancellationToken)
            : PrintAsync(folder, plan));
    }

    private Task PrintAsync(SubmitFolder folder, StoredPlan plan)
    {
        const string Message = "The workflow is planned. To start it:";
        Dictionary<string, string> reply = new(plan.Braindump) { ["message"] = Message };
        return context.Terminal.Output.WriteLineAsync(given.Has("json")
            ? JsonSerializer.Serialize(reply, SubmitFolder.Json)
            : $"{Message}\n\npegasus-run  {ShellWords.Quote(folder.Path)}\n");
    }

    private PegasusOptions ReadOptions()
    {
        string[] cleanup = given.Among("cleanup", "none", "leaf", "inplace", "constraint");
        return new PegasusOptions
        {
            FollowsPlanner = true,
            Uuid = $"{_uuid}",
            DefersMissingFiles = true,
            CurrentFolder = Environment.CurrentDirectory,
            VariableNames = [.. Environment.GetEnvironmentVariables().Keys.Cast<string>()],
            Definitions = [.. given.All("define").Select(Definition)],
            Properties = given.Value("conf") is { } conf ? Path.GetFullPath(conf) : null,
            ExecutionSites = [.. given.List("sites").Where(site => site != "*")],
            InputFolders = [.. Folders("input-dir")],
            TransformationsFolder = Folders("transformations-dir").LastOrDefault(),
            KeepsScratch = cleanup is [.., "none"] || given.Has("nocleanup"),
            IsForced = given.Has("force"),
            Clustering = given.Among("cluster", "horizontal", "label", "whole"),
            ShowsAllWarnings = given.Has("verbose"),
            Catalogs =
            [
                .. given.List("cache").Select(Path.GetFullPath),
                .. given.List("reuse").Select(earlier => SubmitFolder.Open(earlier).OutputCatalog),
                .. given.List("inherited-rc-files").Select(Path.GetFullPath),
            ],
        };
    }

    private IEnumerable<string> Folders(string option) => given.List(option).Select(path => Directory.Exists(path)
        ? Path.GetFullPath(path)
        : throw new FormatException($"--{option}: there is no folder '{Printable.Of(path, 300)}'. Correct the path."));

    private string BaseNameOf(string name) => ActivityList.Fit(given.Value("basename") ?? name + "-0");

    // The hooks name the submit directory, so the import is repeated if another planner has just taken its number.
    private (PegasusImporter, FrozenCampaign, SubmitFolder, OutputPlan) Plan(CancellationToken cancellationToken)
    {
        SubmitFolder? folder = null;
        while (true)
        {
            PegasusImporter importer = new(ReadOptions(), name => _variables[name] = context.Variable(name))
            {
                ChooseSubmitFolder = Choose,
            };
            bool isTaken = false;
            try
            {
                FrozenCampaign frozen = importer.Import(_file, CampaignId.New(), cancellationToken);
                OutputPlan outputs = CreateOutputFolders(folder!, importer.Outputs!);
                frozen = OutputUploads.AddTo(frozen, outputs);
                isTaken = !_layout.TryCreate(folder!);
                if (!isTaken)
                {
                    return (importer, frozen, folder!, outputs);
                }
            }
            finally
            {
                if (!isTaken)
                {
                    PegasusImport.Report(importer, "-v", context);
                }
            }
        }

        (string, string) Choose(string name, Func<string, string?> property)
        {
            bool usesTime = "true".Equals(property("pegasus.dir.useTimestamp"), StringComparison.OrdinalIgnoreCase);
            folder = _layout.Choose(name, usesTime ? Braindump.Timestamp(context.Time) : null);
            return (folder.Path, folder.In(BaseNameOf(name) + DagmanLog.Suffix));
        }
    }

    private OutputPlan CreateOutputFolders(SubmitFolder folder, OutputPlanner planner)
    {
        string relative = given.Value("relative-dir") ?? Path.GetRelativePath(_layout.Base, folder.Path);
        OutputPlan outputs = planner.Plan(new OutputOptions(_layout.DefaultStorage, relative)
        {
            Sites = given.List("output-sites"),
            Folder = given.Value("output-dir"),
            Map = given.Value("output-map"),
            CanUpload = true,
        });
        outputs.CreateFolders();
        return outputs;
    }

    private async Task StoreAsync(
        SubmitFolder folder, StoredPlan plan, RunState state, CancellationToken cancellationToken)
    {
        using FileLock turn = await folder.LockAsync(folder.CommandLock, context.Time, cancellationToken);
        if (folder.IsPlanned && folder.ReadState().Phase == RunPhase.Running)
        {
            throw new FormatException(
                $"A workflow is running in '{folder.Path}'. Stop it with pegasus-remove, or change --relative-dir.");
        }

        using FileLock ended = await folder.LockAsync(folder.MonitorLock, context.Time, cancellationToken);
        SubmitLayout.KeepEarlier(folder);
        folder.Write(plan);
        folder.Register([]);
        Braindump.Write(folder, plan.Braindump);
        folder.Write(state, context.Time);
    }
}
