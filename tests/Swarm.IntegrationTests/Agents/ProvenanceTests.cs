using System.Diagnostics;
using System.Text;
using Swarm.Agent.Control.History;
using Swarm.Analysis.Client;
using Swarm.Analysis.Prediction;
using Swarm.Analysis.Provenance;
using Swarm.Core.Authorisation;
using Swarm.Dashboard;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Formats;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Lineage, provenance exports and predictions, read from full agents.</summary>
[Trait("Run", "CI")]
public sealed class ProvenanceTests
{
    private const string ReadProv = """
        import sys
        from prov.model import ProvActivity, ProvDocument, ProvEntity, ProvRelation
        document = ProvDocument.deserialize(sys.argv[1], format="json")
        assert ProvDocument.deserialize(content=document.serialize(format="json"), format="json") == document
        def label(name):
            [record] = document.get_record(name)
            return str(record.label)
        for record in document.get_records(ProvRelation):
            print(record.get_type().localpart, *[label(value) for _, value in record.formal_attributes if value])
        for record in document.get_records((ProvEntity, ProvActivity)):
            for name, value in record.extra_attributes:
                print(record.label, name, value)
        """;

    private const string ReadCrate = """
        import sys
        from rocrate.rocrate import ROCrate
        crate = ROCrate(sys.argv[1])
        print("crate", crate.name, crate.license, crate.datePublished.year)
        for entity in crate.get_entities():
            for link in ("object", "result", "instrument", "agent", "location", "mentions", "additionalProperty"):
                values = entity.get(link) or []
                for value in values if isinstance(values, list) else [values]:
                    print(entity["name"], link, value["name"], value.get("value") or value.get("contentSize") or "-")
        crate.write(sys.argv[1] + "-copy")
        """;

    private static readonly CancellationToken s_none = CancellationToken.None;

    [RequiresTool("nats-server")]
    public async Task Lineage_follows_inputs_reused_results_and_unchanged_outputs_of_earlier_campaigns()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        using SwarmClient client = Connect(alpha);
        File.WriteAllText($"{alpha.Options.Fabric.Root}/raw.txt", "raw\n");
        CarriedFile own = await PutAsync(alpha, "in/q", "own\n");
        CampaignId first = await RunAsync(alpha, Orders.Graph(
            [own],
            Orders.Sh("copy", "cp in/q q", "q").Reads("in/q"),
            Orders.Sh("index", "mkdir db; echo index > db/a", "db").Reads("alpha://raw.txt"),
            Transfer("share", "activity://index/db", "alpha://shared/db"),
            Transfer("post", "activity://tune/p", "alpha://notes"),
            Orders.Sh("tune", "echo tuned > p; echo best > b", "p", "b")));
        Assert.Equal("", (await alpha.WaitForEndAsync(first)).RootCauseMessage);
        await Broker.Until.HoldsAsync(
            () => alpha.Read("shared/db/a") is not null && alpha.Read("notes/p") is not null,
            TimeSpan.FromMinutes(1),
            "the outputs are published");
        File.Delete($"{alpha.Options.Fabric.Root}/notes/p");
        File.WriteAllText($"{alpha.Options.Fabric.Root}/notes/p", "edited\n");
        CarriedFile[] bundled = [await PutAsync(alpha, "in/p", "best\n"), own];
        ActivitySpec[] steps =
        [
            Orders.Sh("split", "mkdir v; for i in $(seq 30); do echo part $i > v/$i; done", "v")
                .Reads("alpha://shared/db", "alpha://notes", "in"),
            Orders.Sh("aside", "echo x > x", "x"),
            Orders.Sh("plot", "false", "fig").Reads("activity://split/7") with { After = ["aside"] },
        ];
        CampaignId failed = await RunAsync(alpha, Orders.Graph(bundled, steps));
        steps[2] = steps[2] with { Arguments = Orders.Sh("", "echo figure > fig").Arguments };
        CampaignId last = await RunAsync(
            alpha, CampaignGraph.Create(CampaignId.New(), "test", steps, bundled, new() { ResumeFrom = failed }));

        Lineage lineage = await client.ReadLineageAsync("last/plot/fig", s_none);

        Assert.Equal([$"{last}/plot/fig"], lineage.Targets.Select(lineage.ReferenceOf));
        Assert.Equal(
            [$"{last}/plot", $"{last}/split", $"{failed}/split", $"{first}/share", $"{first}/tune", $"{first}/index"],
            lineage.Runs.Select(run => lineage.ReferenceOf(run.Id)));
        Assert.Equal([$"{last}/split/v/7"], lineage.Runs[0].Inputs.Select(lineage.ReferenceOf));
        Assert.Equal(["alpha://shared/db", "", "in/p", ""], lineage.Runs[2].Inputs.Select(file => file.ReadAs));
        Assert.Equal(["alpha://notes", "in/q", "alpha://raw.txt"], lineage.RawInputs.Select(file => file.Path));
        Assert.Empty(lineage.Warnings);

        Assert.Equal($"{failed}/split/v/9", await TargetAsync(Digest.Of("part 9\n"u8).ToString()));
        Assert.Equal($"{first}/share/db/a", await TargetAsync("alpha://shared/db/a"));
        Assert.Equal($"{first}/tune/p", await TargetAsync($"alpha://campaigns/{first}/tune/p"));
        foreach ((string reference, ErrorCode code) in new[]
        {
            ($"{failed}/plot", ErrorCode.InputMissing), ("last/plot/none", ErrorCode.InputMissing),
            ("alpha://raw.txt", ErrorCode.InputMissing), (Digest.Of([9]).ToString(), ErrorCode.InputMissing),
            ("last/plto", ErrorCode.UnknownActivity), ("last", ErrorCode.BadReference), ("", ErrorCode.BadReference),
        })
        {
            Assert.Equal(code, (await Assert.ThrowsAsync<SwarmException>(() => TargetAsync(reference))).Code);
        }

        Assert.Equal(ErrorCode.NotAllowed, await RefusalAsync(alpha, new() { Campaign = last.Text }));
        Assert.Equal(ErrorCode.NotAllowed, await RefusalAsync(alpha, new() { Reference = "last/plot" }));
        Assert.Equal(
            ErrorCode.InputMissing, await RefusalAsync(alpha, new() { Reference = $"{lineage.Targets[0].Digest}" }));

        await client.DeleteCampaignAsync(failed.Text, dryRun: false, s_none);
        lineage = await client.ReadLineageAsync("last/plot/fig", s_none);
        Assert.Equal($"{failed}/@0", lineage.ReferenceOf(lineage.Runs[1].ReusedFrom!.Value));
        Assert.Contains("which was deleted", Assert.Single(lineage.Warnings), StringComparison.Ordinal);

        async Task<string> TargetAsync(string reference)
        {
            Lineage found = await client.ReadLineageAsync(reference, s_none);
            return found.ReferenceOf(Assert.Single(found.Targets));
        }
    }

    [RequiresTool("nats-server")]
    public async Task A_large_campaign_arrives_whole_and_its_kinds_are_predicted()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = Connect(swarm["alpha"]);
        Dictionary<string, string> metadata =
            Enumerable.Range(0, 20).ToDictionary(i => $"k{i}", _ => new string('v', 1000));
        CampaignId id = await RunAsync(swarm["alpha"], Orders.Graph(
            [],
            [
                .. Enumerable.Range(0, 120)
                    .Select(i => new ActivitySpec { Name = $"t-{i}", Plugin = "noop", Metadata = metadata }),
                Orders.Sh("script", "true"),
            ]));

        Lineage lineage = await client.ReadProvenanceAsync(id.Text, s_none);
        Predictions learned = await client.ReadPredictionsAsync(await client.ReadTraceAsync(id.Text, s_none), s_none);

        Assert.Equal(Enumerable.Range(0, 121), lineage.Runs.Select(run => run.Id.Index));
        Assert.Equal(metadata, lineage.Runs[119].Metadata);
        Assert.Equal(40, learned.For(new("t-*", "noop"))!.Time!.Samples.Count);
        Assert.True(learned.For(new("script", "shell")) is { Time.Samples: [{ Value: > 0 }] });
        Assert.Equal((long)(swarm["alpha"].Options.Cores * 1000), learned.MilliCores);
    }

    [RequiresTool("nats-server")]
    public async Task Inputs_that_differ_only_in_their_query_stay_distinct_without_it()
    {
        await using Movers.WebHost web = await Movers.WebHost.StartAsync(_ => Task.CompletedTask);
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = Connect(swarm["alpha"]);
        string url = $"http://127.0.0.1:{web.Port}/get";
        ActivityInput[] inputs =
            [.. "aba".Select((id, i) => new ActivityInput(DataRef.Parse($"{url}?id={id}"), $"{i}"))];
        await RunAsync(swarm["alpha"], Orders.Graph([], Orders.Sh("read", "true") with { Inputs = inputs }));

        Lineage lineage = await client.ReadProvenanceAsync("last", s_none);

        Assert.Equal([$"{url}?***", $"{url}?***#2"], lineage.RawInputs.Select(file => file.Path));
    }

    [RequiresTool("nats-server", "prov-convert")]
    [Trait("Tier", "Full")]
    public async Task The_prov_and_rocrate_packages_read_the_exports_which_have_metadata_and_no_secrets()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = Connect(swarm["alpha"]);
        using TempFolder folder = new();
        File.WriteAllText(folder.Below("ref é.fa"), "ACGT\n");
        await DispatchAsync(Study(folder, "first"), client);
        await DispatchAsync(Study(folder, "second").Resume(), client);
        Lineage lineage = await client.ReadProvenanceAsync("last", s_none);
        WfInstance instance = await WfRecording.ReadAsync(client, "last");
        string crate = Directory.CreateDirectory(folder.Below("crate")).FullName;

        string[] documents =
        [
            Write(folder.Below("prov.json"), stream => ProvJsonWriter.Write(lineage, stream)),
            Write($"{crate}/{RoCrateWriter.FileName}",
                stream => RoCrateWriter.Write(lineage, DateTimeOffset.UnixEpoch, stream)),
            Write(folder.Below("wf.json"), stream => WfFormatWriter.Write(instance, WfVersion.V15, stream)),
        ];

        Assert.All(documents, document => Assert.DoesNotContain("hunter", document, StringComparison.Ordinal));
        Assert.Superset(
            new HashSet<string>
            {
                "Usage align <s1> ref é.fa", "Generation a b.bam align <s1>", "Usage count a b.bam",
                "Derivation a b.bam a b.bam", "Communication align <s1> align <s1>", "Association count alpha",
                "Association study owner", "Start count study", "study meta:run second",
                "align <s1> meta:tissue \"liver\"",
                "a b.bam meta:format BAM", "ref é.fa meta:build 38", "a b.bam swarm:sizeBytes 5",
                $"a b.bam swarm:sha256 {Digest.Of("ACGT\n"u8)}", "count swarm:variables LICENCE",
                "broken swarm:state Failed",
                "never swarm:state Skipped",
            },
            await PythonAsync(ReadProv, folder.Below("prov.json")));
        Assert.Superset(
            new HashSet<string>
            {
                "crate study CC0-1.0 1970", "align <s1> object ref é.fa 5", "align <s1> result a b.bam 5",
                "count object a b.bam 5", "count location alpha -", "count agent owner -", "study mentions count -",
                "study additionalProperty run second", "align <s1> additionalProperty tissue \"liver\"",
                "a b.bam additionalProperty format BAM", "ref é.fa additionalProperty build 38",
            },
            await PythonAsync(ReadCrate, crate));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task No_export_has_a_named_secret_or_a_token()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        using SwarmClient client = Connect(swarm["alpha"]);
        using TempFolder folder = new();
        string token = "ghp_" + "hunter".PadRight(36, 'x');
        Campaign campaign = new Campaign("study", file: folder.Below("campaign.cs"))
            .Metadata("source", token).Metadata("DB_PASS", "hunter1");
        Swarm.Sdk.Activity load = campaign.Step("load").Bash($"DB_PASS=hunter2 PASSES=3 echo {token} --keyframes 9")
            .Stdout("a").OutputMetadata("a", "note", token);
        campaign.Step("push").Bash($"echo \"error: DB_PASS=hunter3 PASSES=3 {token} $MY_TOKEN\" >&2; exit 1")
            .Reads(load.Output).Env("MY_TOKEN", "hunter-four").Metadata("login", "User=ann;Password=hunter5");
        await DispatchAsync(campaign, client);
        Lineage lineage = await client.ReadProvenanceAsync("last", s_none);
        WfInstance instance = await WfRecording.ReadAsync(client, "last");

        string[] documents =
        [
            Write(folder.Below("prov.json"), stream => ProvJsonWriter.Write(lineage, stream)),
            Write(folder.Below("crate.json"), stream => RoCrateWriter.Write(lineage, DateTimeOffset.UnixEpoch, stream)),
            Write(folder.Below("wf.json"), stream => WfFormatWriter.Write(instance, WfVersion.V15, stream)),
            await Documents.ReportAsync(client, await client.ReadTraceAsync("last", s_none), "", s_none),
            string.Join(' ', lineage.Runs.Select(run => $"{run.Kind} {run.CommandLine}")),
        ];

        Assert.All(documents, document => Assert.DoesNotContain("hunter", document, StringComparison.Ordinal));
        Assert.All(documents, document => Assert.Contains("PASSES=3", document, StringComparison.Ordinal));
    }

    // Only the metadata differs between two runs, so the second reuses the results of the first.
    private static Campaign Study(TempFolder folder, string run)
    {
        Campaign campaign = new Campaign("study", file: folder.Below("campaign.cs"))
            .Metadata("run", run).Metadata("license", "CC0-1.0").Metadata("source", "https://example.org/?key=hunter1")
            .InputMetadata("ref é.fa", "build", "38");
        Swarm.Sdk.Activity align =
            campaign.Step("align <s1>").Bash("cp ref*.fa 'a b.bam' # https://ann:hunter2@example.org/a?sig=hunter3")
            .Reads("ref é.fa").Writes("a b.bam").Metadata("tissue", "\"liver\"").Metadata("run", run)
            .OutputMetadata("a b.bam", "format", "BAM");
        campaign.Step("count").Bash("API_TOKEN=hunter4 wc -c *.bam").Reads(align.Output).Stdout("n")
            .Env("LICENCE", "hunter5");
        Swarm.Sdk.Activity broken = campaign.Step("broken").Bash("false");
        campaign.Step("never").Bash("true").After(broken).Reads("https://example.org/db.fa?sig=hunter6");
        return campaign;
    }

    private static ActivitySpec Transfer(string name, string from, string to) =>
        Orders.Spec("transfer", [], to).Reads(from) with { Name = name };

    private static async Task DispatchAsync(Campaign campaign, SwarmClient client) =>
        await (await campaign.DispatchAsync(client)).Completion.WaitAsync(TimeSpan.FromMinutes(2));

    private static string Write(string path, Action<Stream> write)
    {
        using (FileStream file = File.Create(path))
        {
            write(file);
        }

        return File.ReadAllText(path);
    }

    // The interpreter beside the program of the prov package has both packages.
    private static async Task<HashSet<string>> PythonAsync(string script, string argument)
    {
        string python = Path.Combine(Path.GetDirectoryName(RequiresToolAttribute.Find("prov-convert"))!, "python");
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(2));
        using Process process = Process.Start(new ProcessStartInfo(python, ["-X", "utf8", "-c", script, argument])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
        })!;
        Task<string> errors = process.StandardError.ReadToEndAsync(limit.Token);
        string output = await process.StandardOutput.ReadToEndAsync(limit.Token);
        await process.WaitForExitAsync(limit.Token);
        Assert.True(process.ExitCode == 0, await errors);
        return [.. output.Split('\n')];
    }

    private static async Task<ErrorCode> RefusalAsync(LiveAgent agent, V1.ProvenanceRequest request) =>
        (await Assert.ThrowsAsync<SwarmException>(async () => await agent.Get<ActivityRequestHandler>()
            .ReadProvenanceAsync(request, new CampaignOwner("bob", []), s_none).ToListAsync())).Code;

    private static SwarmClient Connect(LiveAgent agent) =>
        SwarmClient.Connect([AgentAddress.OfSocket(agent.Options.Name, agent.Options.Socket)]);

    private static async Task<CampaignId> RunAsync(LiveAgent agent, CampaignGraph graph) =>
        (await agent.RunAsync(graph)).Graph.Id;

    private static async Task<CarriedFile> PutAsync(LiveAgent agent, string path, string text)
    {
        byte[] content = Encoding.UTF8.GetBytes(text);
        await agent.PutAsync(content);
        return new CarriedFile(path, content.Length, Digest.Of(content), false);
    }
}
