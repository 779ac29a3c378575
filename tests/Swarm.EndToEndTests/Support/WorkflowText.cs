namespace Swarm.EndToEndTests.Support;

/// <summary>Campaigns that need no compiler: WfFormat instances.</summary>
internal static class WorkflowText
{
    /// <summary>A campaign whose activity <c>work</c> waits, and then writes the 50 bytes of <c>result</c>.</summary>
    internal static string Waiting(string name, int seconds) => $$"""
        {
          "name": "{{name}}", "schemaVersion": "1.5",
          "workflow": {
            "specification": {
              "tasks": [{ "id": "work", "name": "work", "parents": [], "children": [], "outputFiles": ["result"] }],
              "files": [{ "id": "result", "sizeInBytes": 50 }]
            },
            "execution": {
              "makespanInSeconds": {{seconds}}, "executedAt": "2026-01-01T00:00:00Z",
              "tasks": [{ "id": "work", "runtimeInSeconds": {{seconds}} }]
            }
          }
        }
        """;
}
