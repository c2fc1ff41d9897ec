export default {
  // A diagram shrinks to the page's width, so narrow ones keep their text readable on a phone.
  mermaid: {
    flowchart: { nodeSpacing: 20 },
    sequence: { actorMargin: 15, width: 110, height: 40, diagramMarginX: 5, mirrorActors: false },
  },
};
