using Swarm.Cli.Campaign;
using Swarm.Cli.Pegasus;
using Swarm.Lab.Files;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Lab;

/// <summary>Turns the workload files of an experiment into campaigns, each once.</summary>
internal sealed class WorkloadImporter(CommandContext context)
{
    // A fixed id keeps the campaign's bytes the same, so that its runs can be resumed.
    private const string Id = "workload";

    private readonly Dictionary<string, FrozenCampaign> _imported = [];

    internal async Task<FrozenCampaign> ImportAsync(WorkloadFile file, CancellationToken cancellationToken)
    {
        string key = string.Join('\0', [file.Path, $"{file.Replay}", .. file.Arguments]);
        FileInfo info = CampaignLaunch.Checked(new FileInfo(file.Path), Id);
        return _imported[key] = _imported.GetValueOrDefault(key) ?? (WorkflowFileImporter.IsDocument(info)
            ? await WorkflowFileImporter.ReadAsync(
                info, file.Replay with { Id = Id }, new PegasusImport(), context, cancellationToken)
            : await PlanAsync(info, file.Arguments, cancellationToken));
    }

    private async Task<FrozenCampaign> PlanAsync(FileInfo file, string[] arguments, CancellationToken cancellationToken)
    {
        using CampaignProgram program = await CampaignProgram.StartAsync(
            CampaignLaunch.Of(file, CampaignNotice.PlanMode, Id, arguments, []), context, cancellationToken);
        Task pump = program.PumpAsync(cancellationToken);
        (CampaignNotice Notice, byte[] Campaign)? received = await program.NextAsync(cancellationToken);
        await program.WaitAsync(cancellationToken);
        await pump;
        byte[] bytes = received?.Campaign ?? throw new FormatException(
            $"'{file.Name}' dispatched no campaign. Check it with 'swarm campaign plan'.");
        Model.CampaignGraph graph = CampaignBytes.Decode(bytes);
        return new FrozenCampaign(graph, bytes, new CampaignFolder(file.DirectoryName!).FilesOf(graph));
    }
}
